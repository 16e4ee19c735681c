import realVm from 'node:vm';
import type { Global } from '../node-context.ts';
import { installDate } from './clocks.ts';
import type { Exports, Host } from './host.ts';
import { baseModule } from './refusal.ts';

type Options = Readonly<Record<string, unknown>> | string | undefined;

const GLOBAL = new realVm.Script('globalThis');

/** `node:vm`. "This context" is that of the process, and a new one has the process's clock and random numbers. */
export function vmModule(host: Host, global: Global): Exports {
  const createContext = (
    sandbox: realVm.Context = {},
    options?: realVm.CreateContextOptions,
  ): realVm.Context => {
    if (typeof sandbox === 'object' && sandbox !== null && realVm.isContext(sandbox))
      return sandbox;
    // A property of the sandbox hides the context's own, and is the program's.
    const hides = (name: string): boolean => name in Object(sandbox);
    const hidden = { Math: hides('Math'), Intl: hides('Intl'), Date: hides('Date') };
    const context = realVm.createContext(sandbox, options);
    const own = GLOBAL.runInContext(context);
    if (!hidden.Math) own.Math.random = global.Math.random;
    if (!hidden.Intl) own.Intl.DateTimeFormat = global.Intl.DateTimeFormat;
    if (!hidden.Date) installDate(host.owner, own);
    return context;
  };
  const newContext = (sandbox: realVm.Context | undefined, options: Options): realVm.Context => {
    const {
      contextName: name,
      contextCodeGeneration: codeGeneration,
      microtaskMode,
    } = Object(options);
    return createContext(sandbox, { name, codeGeneration, microtaskMode });
  };
  class Script extends realVm.Script {
    override runInThisContext(options?: realVm.RunningScriptOptions): unknown {
      return this.runInContext(global, options);
    }

    override runInNewContext(
      sandbox?: realVm.Context,
      options?: realVm.RunningScriptInNewContextOptions,
    ): unknown {
      return this.runInContext(newContext(sandbox, { ...options }), options);
    }
  }
  const runInContext = (code: string, context: realVm.Context, options: Options): unknown =>
    realVm.runInContext(code, context, options);
  return {
    ...baseModule(host, 'vm'),
    ...{ Script, createContext, runInContext },
    createScript: (code: string, options: Options) => new Script(code, options),
    runInThisContext: (code: string, options: Options) => runInContext(code, global, options),
    runInNewContext: (code: string, sandbox: realVm.Context | undefined, options: Options) =>
      runInContext(code, newContext(sandbox, options), options),
    compileFunction: (code: string, parameters: string[] | undefined, options: Options) => {
      const { parsingContext = global } = Object(options);
      return realVm.compileFunction(code, parameters, { ...Object(options), parsingContext });
    },
    // The other constant would let code import Node's real modules.
    constants: { DONT_CONTEXTIFY: realVm.constants.DONT_CONTEXTIFY },
  };
}
