import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { VirtualRuntime } from '@ml/runtime/virtual';
import { describe, expect, test } from 'vitest';
import { DnsQueryError } from '../../src/index.ts';
import { lookup } from '../../src/lookup.ts';
import { nodeResolver } from '../../src/node.ts';
import { parseSpec } from '../../src/spec.ts';
import {
  type Answer,
  a,
  aaaa,
  cname,
  dnsServer,
  type Question,
  RCODE,
  srv,
  TYPE,
} from '../support/dns-server.ts';

const random = new VirtualRuntime({ seed: 7n }).random;

/** Runs `use` with a resolver that asks one name server, which answers with `answer`. */
async function withServer<T>(
  answer: (question: Question) => Answer | undefined,
  use: (resolver: ReturnType<typeof nodeResolver>, questions: readonly Question[]) => Promise<T>,
  { conf = 'search \n', timeoutMs = 10_000 } = {},
): Promise<T> {
  await using server = await dnsServer(answer);
  const dir = await mkdtemp(join(tmpdir(), 'resolv-'));
  try {
    const resolvConfPath = join(dir, 'resolv.conf');
    await writeFile(resolvConfPath, conf);
    const servers = [server.address];
    const resolver = nodeResolver({ random, servers, resolvConfPath, timeoutMs, attempts: 1 });
    return await use(resolver, server.questions);
  } finally {
    await rm(dir, { recursive: true });
  }
}

describe('addresses from a name server', () => {
  test('of a name can be IPv4 and IPv6', async () => {
    const found = await withServer(
      ({ name, type }) => ({
        records:
          type === TYPE.A ? [a(name, '10.0.0.1')] : [aaaa(name, [0xfd00, 0, 0, 0, 0, 0, 0, 1])],
      }),
      (resolver) => resolver.lookupAddresses('both.test', {}),
    );
    expect(found).toEqual(['10.0.0.1', 'fd00::1']);
  });

  test('of a name can be IPv6 only', async () => {
    const found = await withServer(
      ({ name, type }) =>
        type === TYPE.AAAA ? { records: [aaaa(name, [0xfd00, 0, 0, 0, 0, 0, 0, 2])] } : {},
      (resolver) => resolver.lookupAddresses('six.test', {}),
    );
    expect(found).toEqual(['fd00::2']);
  });

  test('are found through a CNAME', async () => {
    const found = await withServer(
      ({ name, type }) =>
        type === TYPE.A ? { records: [cname(name, 'real.test'), a('real.test', '10.0.0.9')] } : {},
      (resolver) => resolver.lookupAddresses('alias.test', {}),
    );
    expect(found).toEqual(['10.0.0.9']);
  });

  test('are not found through a CNAME that leads to itself', async () => {
    const next: Readonly<Record<string, string>> = {
      'one.test': 'two.test',
      'two.test': 'one.test',
    };
    const found = await withServer(
      ({ name }) => ({ records: [cname(name, next[name] ?? 'one.test')] }),
      (resolver) => resolver.lookupAddresses('one.test', {}),
    );
    expect(found).toEqual([]);
  });

  test('of an unknown name are none', async () => {
    const found = await withServer(
      () => ({ rcode: RCODE.NXDOMAIN }),
      (resolver) => resolver.lookupAddresses('nowhere.test', {}),
    );
    expect(found).toEqual([]);
  });

  test('are asked for again over TCP if there are too many for UDP', async () => {
    const many = (name: string) => Array.from({ length: 100 }, (_, i) => a(name, `10.0.1.${i}`));
    await withServer(
      ({ name, type }) => (type === TYPE.A ? { records: many(name), truncate: true } : {}),
      async (resolver, questions) => {
        expect(await resolver.lookupAddresses('many.test', {})).toHaveLength(100);
        expect(questions.some(({ over }) => over === 'tcp')).toBe(true);
      },
    );
  });

  test('never come from a cache', async () => {
    let last = 0;
    const found = await withServer(
      ({ name, type }) => (type === TYPE.A ? { records: [a(name, `10.0.0.${++last}`)] } : {}),
      async (resolver) => {
        const addresses: string[] = [];
        for (const name of ['a.test', 'A.test', 'b.test', 'a.test', 'b.test', 'b.test', 'a.test'])
          addresses.push(...(await resolver.lookupAddresses(name, {})));
        return addresses;
      },
    );
    expect(found).toEqual([1, 2, 3, 4, 5, 6, 7].map((host) => `10.0.0.${host}`));
  });

  test('are awaited for the whole timeout, however many quick answers came before', async () => {
    const waitAfter = (quick: number) =>
      withServer(
        ({ name }) => (name === 'silent.test' ? undefined : { rcode: RCODE.NXDOMAIN }),
        async (resolver) => {
          for (let at = 0; at < quick; at++) await resolver.lookupAddresses(`${at}.test`, {});
          const start = performance.now();
          await expect(resolver.lookupAddresses('silent.test', {})).rejects.toThrow(DnsQueryError);
          return performance.now() - start;
        },
        { timeoutMs: 2500 },
      );
    expect(Math.min(...(await Promise.all([1, 2, 3, 4].map(waitAfter))))).toBeGreaterThan(2400);
  });

  test('of an IP are itself, without a query', async () => {
    await withServer(
      () => ({}),
      async (resolver, questions) => {
        expect(await resolver.lookupAddresses('127.0.0.1', {})).toEqual(['127.0.0.1']);
        expect(await resolver.lookupAddresses('[::1]', {})).toEqual(['::1']);
        expect(questions).toEqual([]);
      },
    );
  });
});

describe('SRV records', () => {
  test('come in the order of their priority, without a dot at the end', async () => {
    const found = await withServer(
      ({ name }) => ({
        records: [srv(name, 'late.test', 7002, 2), srv(name, 'early.test', 7001, 1)],
      }),
      (resolver) => resolver.lookupSrv('members.test', {}),
    );
    expect(found).toEqual([
      { target: 'early.test', port: 7001, priority: 1, weight: 0 },
      { target: 'late.test', port: 7002, priority: 2, weight: 0 },
    ]);
  });

  test('of an unknown name are none', async () => {
    const found = await withServer(
      () => ({ rcode: RCODE.NXDOMAIN }),
      (resolver) => resolver.lookupSrv('nowhere.test', {}),
    );
    expect(found).toEqual([]);
  });

  test('of a name with other records are none', async () => {
    const found = await withServer(
      () => ({}),
      (resolver) => resolver.lookupSrv('empty.test', {}),
    );
    expect(found).toEqual([]);
  });

  test('can be a thousand, over TCP', async () => {
    const found = await withServer(
      ({ name }) => ({
        records: Array.from({ length: 1000 }, (_, i) => srv(name, `m${i}.test`, 7946)),
        truncate: true,
      }),
      (resolver) => resolver.lookupSrv('big.test', {}),
    );
    expect(found).toHaveLength(1000);
  });

  test('cause an error if the server answers SERVFAIL', async () => {
    await withServer(
      () => ({ rcode: RCODE.SERVFAIL }),
      async (resolver) => {
        await expect(resolver.lookupSrv('broken.test', {})).rejects.toThrow(DnsQueryError);
      },
    );
  });

  test('cause an error if the server does not answer', async () => {
    await withServer(
      () => undefined,
      async (resolver) => {
        await expect(resolver.lookupSrv('silent.test', {})).rejects.toThrow(DnsQueryError);
      },
      { timeoutMs: 50 },
    );
  });

  test('are no longer waited for when the signal fires', async () => {
    const abort = new AbortController();
    const reason = new TypeError('stop');
    await withServer(
      () => {
        abort.abort(reason);
        return undefined;
      },
      async (resolver) => {
        const answer = resolver.lookupSrv('silent.test', { signal: abort.signal });
        await expect(answer).rejects.toBe(reason);
      },
    );
  });
});

describe('the search list', () => {
  const conf = 'search ns.svc.cluster.test svc.cluster.test\noptions ndots:5\n';

  test('completes a short SRV name', async () => {
    await withServer(
      ({ name }) =>
        name === 'members.svc.cluster.test'
          ? { records: [srv(name, 'pod.test', 7946)] }
          : { rcode: RCODE.NXDOMAIN },
      async (resolver, questions) => {
        expect(await resolver.lookupSrv('members', {})).toHaveLength(1);
        expect(questions.map(({ name }) => name)).toEqual([
          'members.ns.svc.cluster.test',
          'members.svc.cluster.test',
        ]);
      },
      { conf },
    );
  });

  test.each([
    ['fails', { rcode: RCODE.SERVFAIL }, []],
    ['is silent', undefined, []],
    ['has records', { records: [a('ready.svc', '10.0.0.9')] }, ['10.0.0.9']],
  ])(
    'a name that is denied where it had records, while the upstream %s',
    async (_what, upstream, expected) => {
      let own: Answer = { records: [a('ready.svc.cluster.test', '10.0.0.1')] };
      const answer = ({ name, type }: Question) => {
        if (name === 'ready.svc')
          return type === TYPE.A ? upstream : upstream && { rcode: upstream.rcode };
        if (name !== 'ready.svc.cluster.test') return { rcode: RCODE.NXDOMAIN };
        return type === TYPE.A ? own : { rcode: own.rcode };
      };
      const use = async (resolver) => {
        const lookUp = () => resolver.lookupAddresses('ready.svc', {});
        expect(await lookUp()).toEqual(['10.0.0.1']);
        if (upstream?.rcode) {
          own = { rcode: RCODE.SERVFAIL };
          await expect(lookUp()).rejects.toThrow(DnsQueryError);
        }
        own = { rcode: RCODE.NXDOMAIN };
        expect([await lookUp(), await lookUp()]).toEqual([expected, expected]);
      };
      await withServer(answer, use, {
        conf: 'search svc.cluster.test cluster.test\noptions ndots:5\n',
      });
    },
  );

  test('is not used for an absolute name', async () => {
    await withServer(
      () => ({ rcode: RCODE.NXDOMAIN }),
      async (resolver, questions) => {
        expect(await resolver.lookupSrv('members.', {})).toEqual([]);
        expect(questions.map(({ name }) => name)).toEqual(['members']);
      },
      { conf },
    );
  });

  test('causes an error if one name fails and no other is found', async () => {
    await withServer(
      ({ name }) => ({
        rcode: name === 'members.ns.svc.cluster.test' ? RCODE.SERVFAIL : RCODE.NXDOMAIN,
      }),
      async (resolver) => {
        await expect(resolver.lookupSrv('members', {})).rejects.toThrow(DnsQueryError);
      },
      { conf },
    );
  });
});

describe('the system resolver', () => {
  test('knows localhost from the hosts file', async () => {
    const found = await nodeResolver({ random }).lookupAddresses('localhost', {});
    expect(found.some((ip) => ip === '127.0.0.1' || ip === '::1')).toBe(true);
  });
});

describe('the target of an SRV record', () => {
  /** A wildcard record answers for every name in the search domain. */
  const answer = ({ name, type }: Question): Answer => {
    if (type === TYPE.SRV) {
      return { records: [srv(name, 'node.test', 7946, 1), srv(name, '10.0.0.2', 7946, 2)] };
    }
    const ip = name.endsWith('.wild.test') ? '10.9.9.9' : '10.0.0.1';
    return type === TYPE.A ? { records: [a(name, ip)] } : {};
  };

  test.each([
    ['dnssrv+members', ['10.0.0.1:7946', '10.0.0.2:7946']],
    ['dnssrvnoa+members', ['node.test.:7946', '10.0.0.2:7946']],
  ])('is not completed by the search list: %s', async (entry, addresses) => {
    const found = await withServer(answer, (resolver) => lookup(parseSpec(entry), { resolver }), {
      conf: 'search wild.test\noptions ndots:5\n',
    });
    expect(found.addresses).toEqual(addresses);
  });

  test('is found in the hosts file, although it ends in a dot', async () => {
    expect(await nodeResolver({ random }).lookupAddresses('LocalHost.', {})).toContain('127.0.0.1');
  });
});
