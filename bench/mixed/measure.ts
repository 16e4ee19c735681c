import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { assert } from '@ml/runtime';
import { eventually } from '../../interop/harness/eventually.ts';
import { freePort } from '../../interop/harness/ports.ts';
import { cpuMs, rssMiB } from '../../interop/harness/process-usage.ts';
import {
  builtRelease,
  PREVIOUS_RELEASE,
  programOnRelease,
} from '../../interop/harness/releases.ts';
import { workerFile } from '../lib/compile.ts';
import { buildGo } from '../lib/go-peer.ts';
import { Program } from '../lib/program.ts';
import { isQuick, sized } from '../lib/quick.ts';
import { imageFlags } from '../lib/server-flags.ts';
import { medianRate, RATE_ROUNDS } from '../lib/statistics.ts';
import type { Load } from './workers/bare.ts';

/** A cluster of dskit members. */
export interface Shape {
  readonly name: string;
  readonly members: number;
  readonly instances: number;
  readonly tokens: number;
  readonly hasTls?: boolean;
}

/** A time in which CPU time is counted. Nothing is scraped then. */
export interface Window {
  /** Since the start of the sides. */
  readonly fromMs: number;
  readonly roundMs: number;
}

type Child = Program<Load>;

interface Usage {
  readonly corePercent: number;
  readonly rssMiB: number;
}

export type Side = 'dskit' | 'joinKv' | 'observer' | 'bare' | 'earlierJoinKv' | 'earlierObserver';

export interface Measurement {
  readonly window: Window;
  readonly usageOf: (side: Side) => Usage;
  /** The observer's connections per second. */
  readonly rates: Packets;
}

/** The commit that the earlier sides run. */
export const RELEASE: string = process.env['ML_BENCH_RELEASE'] ?? PREVIOUS_RELEASE;
const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
/** Self-signed, so it is its own CA. */
const CERTIFICATE = path('../.build/mixed.pem');
const TLS = { certPath: CERTIFICATE, caPath: CERTIFICATE, keyPath: path('../.build/mixed.key') };
/** How often the bare program is told the observer's rates, as a Prometheus server would scrape it. */
const SCRAPE_MS = sized(15_000, 1000);

const start = (...command: readonly string[]): Child => new Program(command);

/** Makes a certificate. */
export function prepare(): void {
  const request =
    'req -x509 -noenc -newkey ec -pkeyopt group:P-256 -subj /CN=bench -addext subjectAltName=IP:127.0.0.1';
  execFileSync('openssl', [...request.split(' '), '-out', CERTIFICATE, '-keyout', TLS.keyPath], {
    stdio: 'pipe',
  });
}

/** Starts one cluster with all sides, and measures each window in turn. */
export async function measure(
  shape: Shape,
  windows: readonly Window[],
): Promise<readonly Measurement[]> {
  const { members, instances, tokens, hasTls } = shape;
  const peer = buildGo('mixed');
  const release = await builtRelease(RELEASE);
  const released = await programOnRelease(
    RELEASE,
    workerFile('mixed/workers/reader'),
    path('../.build'),
  );
  const tlsFlags = [
    'tls-enabled',
    `tls-cert-path=${CERTIFICATE}`,
    `tls-ca-path=${CERTIFICATE}`,
    `tls-key-path=${TLS.keyPath}`,
  ];
  const flags = ['bind-addr=127.0.0.1', 'bind-port=0', ...(hasTls ? tlsFlags : [])].map(
    (flag) => `-memberlist.${flag}`,
  );
  const worker = (name: string, ...args: readonly string[]): Child =>
    start(
      process.execPath,
      workerFile(`mixed/workers/${name}`),
      ...args,
      hasTls ? JSON.stringify(TLS) : '',
    );
  using cluster = start(
    peer,
    ...flags,
    `-members=${members}`,
    `-instances=${instances}`,
    `-tokens=${tokens}`,
  );
  const seed: string = await cluster.latest();
  flags.push(`-memberlist.join=${seed}`);
  const observerOf = (checkout: string, httpPort: number): Child =>
    start(
      process.execPath,
      ...imageFlags(checkout),
      join(checkout, 'apps/server/dist/main.js'),
      ...flags,
      '-server.http-listen-address=127.0.0.1',
      `-server.http-listen-port=${httpPort}`,
      '-ring.mode=observer',
      '-ring.key=ring',
      '-log.level=error',
    );
  const [httpPort, earlierPort] = [await freePort('127.0.0.1'), await freePort('127.0.0.1')];
  using dskit = start(peer, ...flags);
  using joinKv = worker('reader', seed);
  using earlierJoinKv = start(process.execPath, released, seed, hasTls ? JSON.stringify(TLS) : '');
  using observer = observerOf(path('../..'), httpPort);
  using earlierObserver = observerOf(release, earlierPort);
  using bare = worker('bare');
  using partner = worker('bare');
  const sides = { dskit, joinKv, observer, bare, earlierJoinKv, earlierObserver };

  const checkHealth = async (): Promise<void> => {
    for (const { healthy } of [
      await scrape(httpPort),
      await scrape(earlierPort),
      await dskit.latest<Health>(),
      await joinKv.latest<Health>(),
      await earlierJoinKv.latest<Health>(),
    ]) {
      assert(healthy === instances, `a side sees ${healthy} of ${instances} instances as healthy`);
    }
  };
  // Its warm-up is too short for the sides to start.
  if (isQuick)
    await eventually(checkHealth, {
      what: 'the ring on all sides',
      withinMs: 300_000,
      everyMs: 500,
    });

  const scrapeBoth = () => Promise.all([scrape(httpPort), scrape(earlierPort)]);
  const measurements: Measurement[] = [];
  let total: Packets = { received: 0, sent: 0 };
  let rates = total;
  let ms = 0;
  for (const window of windows) {
    for (; ms < window.fromMs; ms += SCRAPE_MS) {
      await sleep(SCRAPE_MS);
      const before = total;
      // On a busy machine, the observers may not listen yet.
      [total] = await eventually(scrapeBoth, { what: 'a scrape', withinMs: 120_000, everyMs: 500 });
      const perS = (name: keyof Packets): number =>
        ((total[name] - before[name]) * 1000) / SCRAPE_MS;
      rates = { received: perS('received'), sent: perS('sent') };
      await imitate(rates, bare, partner);
    }
    measurements.push({ window, usageOf: await usagesOver(window.roundMs, sides), rates });
    ms += RATE_ROUNDS * window.roundMs;
    // A side that has fallen out of the cluster would look cheap.
    await checkHealth();
    total = await scrape(httpPort);
  }
  return measurements;
}

/** Makes the bare program dial and accept at these rates. */
async function imitate({ sent, received }: Packets, bare: Child, partner: Child): Promise<void> {
  bare.tell({ ...(await partner.latest<{ port: number }>()), perS: sent, resumes: true });
  partner.tell({ ...(await bare.latest<{ port: number }>()), perS: received, resumes: false });
}

/** The CPU time is the median of the rounds. */
async function usagesOver(
  roundMs: number,
  sides: Readonly<Record<Side, Child>>,
): Promise<Measurement['usageOf']> {
  const usages = new Map<Child, Usage>();
  await Promise.all(
    Object.values(sides).map(async (one) => {
      const msPerS = await medianRate(() => cpuMs(one.pid), roundMs);
      usages.set(one, { corePercent: msPerS / 10, rssMiB: rssMiB(one.pid) });
    }),
  );
  return (side) => {
    const usage = usages.get(sides[side]);
    assert(usage !== undefined, `${side} was not measured`);
    return usage;
  };
}

type Packets = Readonly<Record<'received' | 'sent', number>>;
type Health = { readonly healthy: number };

async function scrape(port: number): Promise<Packets & Health> {
  const page = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  const value = (series: string): number =>
    Number(new RegExp(`^\\w*${series} (\\d+)`, 'm').exec(page)?.[1]);
  return {
    received: value('tcp_transport_packets_received_total'),
    sent: value('tcp_transport_packets_sent_total'),
    healthy: value('ring_members\\S*"ACTIVE"\\S*'),
  };
}
