import { isIP } from 'node:net';
import { resolve } from 'node:path';
import { joinEntries } from '@ml/dns-discovery';
import { isRecord } from '@ml/runtime';
import { ProgramError, SimUsageError } from '../../errors.ts';
import { environment } from './builtins/environment.ts';
import type { Host } from './builtins/host.ts';
import { Journal } from './journal.ts';
import { NameService } from './name-service.ts';
import { isLoopback, Network } from './network.ts';
import { type Bundle, bundleProgram, type Hooks, programPath } from './node-bundle.ts';
import { Scheduler } from './node-scheduler.ts';
import { integer, type SimulateOptions } from './options.ts';
import { type Machine, type ProcessOptions, SimProcess } from './process.ts';

/** How a process is connected to whoever watches it. */
export interface Launch extends Hooks {
  readonly bundle: Bundle;
  onHttpListening(): void;
}

const DEFAULT_START = '2024-01-01T00:00:00Z';
const MAX_LINE_LENGTH = 65_536;

/** What the replicas of one simulation share: time, network, DNS, fakes and the journal. */
export class World {
  readonly scheduler: Scheduler;
  readonly network: Network;
  readonly names: NameService;
  readonly journal: Journal;
  readonly seed: number;
  readonly startUnixMs: number;
  readonly allowsCrashes: boolean;
  /** Where the test's requests come from. No fault touches it. */
  readonly client: Host;
  /** The one machine of all replicas, once a program has joined through loopback addresses only. */
  sharedMachine: Machine | undefined;
  /** Whether the program joins through fixed addresses, which new machines would not have. */
  hasFixedSeeds: boolean = false;
  readonly #timeZone: string;
  readonly #files: readonly string[];
  readonly #replacements = new Map<string, unknown>();
  #lastPid = 99;

  /** @throws {SimUsageError} */
  constructor(options: SimulateOptions) {
    const { seed = 1, keepLogs = 100_000, startAt = DEFAULT_START, timeZone = 'UTC' } = options;
    this.seed = integer('seed', seed, 0, Number.MAX_SAFE_INTEGER);
    this.startUnixMs = unixMsOf(startAt);
    this.allowsCrashes = options.allowCrashes ?? false;
    this.#timeZone = checkedTimeZone(timeZone);
    this.#files = (options.files ?? []).map((file) => resolve(file));
    this.scheduler = new Scheduler(seed, timeZone);
    this.network = new Network(this.scheduler);
    this.names = new NameService(this.network);
    this.journal = new Journal(this.scheduler, this.network, integer('keepLogs', keepLogs, 1, 1e7));
    for (const name of options.hostnames ?? []) this.names.addService(name);
    this.client = this.#hostOf(this.#outsider('the test'), undefined);
  }

  /** Loads the fakes, and bundles the first program. @throws {SimUsageError} if it imports one of them nowhere */
  async load(options: SimulateOptions): Promise<Bundle> {
    const fakes = Object.entries(options.replace ?? {}).map(([name, fake]) => {
      const key = /^[./]/.test(name) ? programPath(name) : name.replace(/^node:/, '');
      return { name, key, fake };
    });
    const loaded = new Map<string, unknown>();
    for (const { key, fake } of fakes) {
      const isFile = typeof fake === 'string' || fake instanceof URL;
      const path = isFile ? programPath(fake) : undefined;
      if (path !== undefined && !loaded.has(path)) loaded.set(path, await this.#loadFake(path));
      this.#replacements.set(key, path === undefined ? fake : loaded.get(path));
    }
    const bundle = await this.bundle(options.program);
    const unused = fakes.find(({ key }) => key !== 'fetch' && !bundle.replaced.has(key));
    if (unused === undefined) return bundle;
    throw new SimUsageError(`replace names "${unused.name}", which ${bundle.path} never imports`);
  }

  /** Time is paused meanwhile. @throws {SimUsageError} */
  bundle(program: string | URL): Promise<Bundle> {
    const bundle = bundleProgram(programPath(program), [...this.#replacements.keys()]);
    this.scheduler.holdFor(bundle);
    return bundle;
  }

  /** A process whose output goes to the journal, line by line. `stacks` says how to read its stack traces. */
  spawn(
    options: Pick<ProcessOptions, 'name' | 'machine' | 'env' | 'unixMs'>,
    stacks?: Bundle['stacks'],
  ): SimProcess {
    const partial = { stdout: '', stderr: '' };
    const log = (stream: 'stdout' | 'stderr', line: string): void => {
      const text = stacks === undefined ? line : stacks.mapLine(line);
      if (text !== undefined)
        this.journal.log(options.name, stream, text.slice(0, MAX_LINE_LENGTH));
    };
    const owner = new SimProcess({
      ...options,
      env: { HOSTNAME: options.machine.name, TZ: this.#timeZone, ...options.env },
      scheduler: this.scheduler,
      pid: ++this.#lastPid,
      print(stream, text) {
        const lines = (partial[stream] + text).split('\n');
        partial[stream] = lines.pop()?.slice(0, MAX_LINE_LENGTH) ?? '';
        for (const line of lines) log(stream, line);
      },
    });
    owner.onEnd(() => {
      for (const stream of ['stdout', 'stderr'] as const) {
        if (partial[stream] !== '') log(stream, partial[stream]);
      }
    });
    return owner;
  }

  /** Runs a program in a process. */
  launch(
    owner: SimProcess,
    launch: Launch,
    replacements: ReadonlyMap<string, unknown> = this.#replacements,
  ): void {
    owner.complete(0, () => {
      launch.bundle
        .run(environment(this.#hostOf(owner, launch), replacements), launch)
        .catch((error: unknown) => owner.uncaught(error, 'uncaughtException'));
    });
  }

  /** Makes the seeds of a program reachable: DNS lists the replicas under its names, and loopback means one machine. */
  prepareJoin(owner: SimProcess, options: unknown): void {
    const { join = [] } = isRecord(options) ? options : {};
    const hosts = joinEntries([join].flat().map(String)).map((entry) =>
      entry.replace(/^\w+\+|:\d+$/g, '').replace(/^\[(.*)\]$/, '$1'),
    );
    const isLocal = (host: string): boolean => host === 'localhost' || isLoopback(host);
    if (hosts.length > 0 && hosts.every(isLocal)) {
      this.sharedMachine ??= this.network.machineNamed('node-0') ?? owner.machine;
      owner.machine = this.sharedMachine;
    }
    for (const host of hosts) {
      const isService = isIP(host) === 0 && !isLocal(host) && !/^node-\d+$/.test(host);
      if (isService) this.names.addService(host);
      else this.hasFixedSeeds = true;
    }
  }

  #hostOf(owner: SimProcess, launch: Launch | undefined): Host {
    return {
      owner,
      network: this.network,
      names: this.names,
      files: this.#files,
      program: launch?.bundle.path ?? '',
      caller: () => launch?.bundle.stacks.caller(),
      onHttpListening: () => launch?.onHttpListening(),
    };
  }

  /** A process that is no replica and never ends. */
  #outsider(name: string, stacks?: Bundle['stacks']): SimProcess {
    const unixMs = (): number => Math.floor(this.startUnixMs + this.scheduler.now);
    const machine = { name, address: '192.0.2.1' };
    const owner = this.spawn({ name, machine, env: {}, unixMs }, stacks);
    owner.ref();
    owner.onEnd((ending) => {
      const exited = new ProgramError(`${name} has exited`);
      this.scheduler.fail(ending.type === 'uncaught' ? ending.error : exited);
    });
    return owner;
  }

  async #loadFake(path: string): Promise<unknown> {
    const bundle = await bundleProgram(path, []);
    const owner = this.#outsider('fake', bundle.stacks);
    const ignore = (): void => {};
    const hooks = { joining: ignore, joined: ignore, onHttpListening: ignore };
    return await this.scheduler.drive(
      () => new Promise((loaded) => this.launch(owner, { bundle, loaded, ...hooks }, new Map())),
    );
  }
}

function unixMsOf(startAt: Date | string): number {
  const hasZone = typeof startAt !== 'string' || /T.*(Z|[+-]\d\d:?\d\d)$/.test(startAt);
  const unixMs = new Date(startAt).getTime();
  if (hasZone && !Number.isNaN(unixMs)) return unixMs;
  throw new SimUsageError(
    `startAt is ${JSON.stringify(startAt)}; use a Date, or a time with its offset such as "2025-03-01T02:59:00Z"`,
  );
}

function checkedTimeZone(timeZone: string): string {
  try {
    if (timeZone !== 'UTC') new Intl.DateTimeFormat('en', { timeZone }).resolvedOptions();
    return timeZone;
  } catch (cause) {
    const text = `timeZone is ${JSON.stringify(timeZone)}; use an IANA name such as "Europe/Berlin"`;
    throw new SimUsageError(text, { cause });
  }
}
