import { resolveConfig } from '@ml/config/internal';
import { type LogLine, recordingLogger } from '@ml/runtime';
import { expect, test, vi } from 'vitest';
import { runDoctor } from '../../src/cli/doctor.ts';
import { serverSection } from '../../src/config/server-config.ts';
import { freePortFrom } from '../../src/http/listen.ts';
import { openServer, type Server } from '../../src/server.ts';

const signal = new AbortController().signal;

test('a node that joins an HTTP port logs the cause and the fix, and a URL is refused', async () => {
  await using other = await open([]);
  const [entry, log] = [`127.0.0.1:${other.httpPort}`, recordingLogger()];
  await using node = await open([entry], log);
  await node.start({ signal });
  expect(await vi.waitFor(() => found(log.lines), { timeout: 15_000 })).toMatchObject({
    level: 'warn',
    fields: {
      cause: expect.stringContaining(`${entry} is an HTTP port`),
      fix: expect.stringContaining('7946'),
    },
  });
  await expect(open([other.url])).rejects.toThrow(/it is a URL.*7946/);
});

async function open(joinMembers: readonly string[], log = recordingLogger()): Promise<Server> {
  const config = resolveConfig(serverSection, {
    server: { httpListenAddress: '127.0.0.1', httpListenPort: 0 },
    memberlist: { bindAddresses: ['127.0.0.1'], bindPort: 0, joinMembers },
  });
  return await openServer({ config, log });
}

function found(lines: readonly LogLine[]): LogLine {
  const line = lines.find(({ message }) => message === 'this node cannot join its cluster');
  if (line === undefined) throw new Error('the line has not come yet');
  return line;
}

test.each(['runs', 'is stopped'])('localhost is the node itself while it %s', async (state) => {
  const bindPort = await freePortFrom('0.0.0.0', 20_000 + (process.pid % 10_000), 100);
  const entries = [`localhost:${bindPort}`];
  const config = resolveConfig(serverSection, {
    server: { httpListenAddress: '127.0.0.1', httpListenPort: 0 },
    memberlist: { bindPort, advertiseAddress: '127.0.0.2', advertisePort: bindPort },
  });
  await using node =
    state === 'runs' ? await openServer({ config, log: recordingLogger() }) : undefined;
  await node?.start({ signal });
  using write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  await runDoctor({ entries, config, json: true, knowledge: {} });
  expect(JSON.parse(write.mock.lastCall[0]).problem?.type).toBe('itself');
});
