import ts from '@typescript/typescript6';

/** Whether a value goes into the packages (an argument) or comes out of them (a result). */
export type Flow = 'in' | 'out';

interface Position {
  readonly path: string;
  readonly flow: Flow;
}

type Finding =
  /** `growth` is a new required member: it breaks only programs that construct the type. */
  | { readonly type: 'break' | 'growth'; readonly text: string }
  /** Both versions name the same exported type here. The caller compares it once, under its own name. */
  | { readonly type: 'use'; readonly symbol: ts.Symbol; readonly flow: Flow };

/** The result of a comparison. */
export type Findings = readonly Finding[];

/** Generic types can expand without end. */
const MAX_DEPTH = 24;

/**
 * Compares a released type with its current version, member by member. Assignability cannot do this: it accepts a
 * renamed optional property, and rejects two copies of a class with private fields.
 *
 * Type parameters and conditional types are not compared. A returned union may gain variants.
 */
export class TypeComparison {
  readonly #checker: ts.TypeChecker;
  readonly #exported: ReadonlyMap<ts.Symbol, ts.Symbol>;
  readonly #stack: (readonly [ts.Type, ts.Type])[] = [];

  /** @param exported maps each released type to the type that now has its name. */
  constructor(checker: ts.TypeChecker, exported: ReadonlyMap<ts.Symbol, ts.Symbol>) {
    this.#checker = checker;
    this.#exported = exported;
  }

  /** Compares two functions, constants, constructors or properties. */
  values(old: ts.Symbol, now: ts.Symbol, at: Position): Findings {
    return this.#compare(
      this.#checker.getTypeOfSymbol(old),
      this.#checker.getTypeOfSymbol(now),
      at,
    );
  }

  /** Compares two interfaces, type aliases or class instances. */
  declarations(old: ts.Symbol, now: ts.Symbol, at: Position): Findings {
    const checker = this.#checker;
    return this.#structure(
      checker.getDeclaredTypeOfSymbol(old),
      checker.getDeclaredTypeOfSymbol(now),
      at,
    );
  }

  #compare(old: ts.Type, now: ts.Type, at: Position): Findings {
    const isRecursive = this.#stack.some(([a, b]) => a === old && b === now);
    if (old === now || isRecursive || this.#stack.length > MAX_DEPTH) return [];
    this.#stack.push([old, now]);
    const findings = this.#byName(old, now, at) ?? this.#structure(old, now, at);
    this.#stack.pop();
    return findings;
  }

  #byName(old: ts.Type, now: ts.Type, at: Position): Findings | undefined {
    const [symbol, current] = [nameOf(old), nameOf(now)];
    if (symbol === undefined || current === undefined) return undefined;
    if (this.#exported.get(symbol) !== current) return undefined;
    // What a mapped type such as `Partial` makes of its arguments shows only in the result.
    if (old.aliasTypeArguments && objectFlagsOf(old) & ts.ObjectFlags.Mapped) return undefined;
    const flow = symbol.flags & ts.SymbolFlags.Class ? 'out' : at.flow;
    const [olds, nows] = [old, now].map(
      (type) => type.aliasTypeArguments ?? this.#argumentsOf(type),
    );
    return [{ type: 'use', symbol, flow }, ...this.#pairwise(olds ?? [], nows ?? [], at)];
  }

  #structure(old: ts.Type, now: ts.Type, at: Position): Findings {
    const checker = this.#checker;
    if ((old.flags | now.flags) & ts.TypeFlags.Instantiable) return [];
    if (old.isUnion() || now.isUnion()) return this.#union(old, now, at);
    const [source, target] = at.flow === 'in' ? [old, now] : [now, old];
    if (isObject(old) && isObject(now)) {
      if (this.#isSameContainer(source, target)) {
        return this.#pairwise(this.#argumentsOf(old), this.#argumentsOf(now), at);
      }
      if (!isForeign(target)) return this.#object(old, now, at);
      const part =
        source.isIntersection() && source.types.find((one) => this.#isSameContainer(one, target));
      if (part)
        return at.flow === 'in' ? this.#compare(part, now, at) : this.#compare(old, part, at);
    }
    if (target.flags & ts.TypeFlags.Void || checker.isTypeAssignableTo(source, target)) return [];
    return broken(at, `was ${this.#show(old)}, is ${this.#show(now)}`);
  }

  /** Whether only the type arguments can differ, as between two promises, or a `Map` and a `ReadonlyMap`. */
  #isSameContainer(source: ts.Type, target: ts.Type): boolean {
    if (this.#checker.isTupleType(source) && this.#checker.isTupleType(target)) {
      return this.#argumentsOf(source).length === this.#argumentsOf(target).length;
    }
    if (!isForeign(source) || !isForeign(target)) return false;
    const [from, to] = [source.symbol.name, target.symbol.name];
    return to === from || to === `Readonly${from}` || (to === 'Iterable' && /Array$/.test(from));
  }

  #union(old: ts.Type, now: ts.Type, at: Position): Findings {
    const [olds, nows] = [variantsOf(old), variantsOf(now)];
    if (at.flow === 'in' && now.flags & (ts.TypeFlags.Unknown | ts.TypeFlags.Any)) return [];
    if (at.flow === 'out' && old.flags & (ts.TypeFlags.Unknown | ts.TypeFlags.Void)) return [];
    const lost = olds.flatMap((variant) => {
      const candidates = nows.filter((one) => this.#isSameVariant(variant, one));
      const closest = best(candidates.map((one) => this.#compare(variant, one, at)));
      if (closest !== undefined) return closest;
      const isNarrowed = at.flow === 'out' && !variant.isLiteral() && !isObject(variant);
      return isNarrowed ? [] : broken(at, `lost ${this.#show(variant)}`);
    });
    if (at.flow === 'in') return lost;
    const gained = nows.flatMap((variant) => {
      const [only, second] = olds.filter((one) => this.#kindOf(one) === this.#kindOf(variant));
      if (only === undefined) return broken(at, `may now be ${this.#show(variant)}`);
      return second === undefined && isObject(only) ? this.#compare(only, variant, at) : [];
    });
    return [...lost, ...gained];
  }

  #isSameVariant(old: ts.Type, now: ts.Type): boolean {
    if (this.#kindOf(old) !== this.#kindOf(now)) return false;
    const [a, b] = [old, now].map((type) => {
      const tag = type.getProperty('type');
      return tag === undefined ? type : this.#checker.getTypeOfSymbol(tag);
    });
    return !(a?.isLiteral() && b?.isLiteral()) || a.value === b.value;
  }

  #kindOf(type: ts.Type): string {
    if (type.flags & ts.TypeFlags.StringLike) return 'string';
    if (type.flags & ts.TypeFlags.VoidLike) return 'undefined';
    if (isObject(type) || type.flags & (ts.TypeFlags.Instantiable | ts.TypeFlags.NonPrimitive))
      return 'object';
    return this.#show(this.#checker.getBaseTypeOfLiteralType(type));
  }

  #object(old: ts.Type, now: ts.Type, at: Position): Findings {
    const [olds, nows] = [membersOf(old), membersOf(now)];
    // A parameter may ask for less of an object with methods. A dropped option would be ignored silently.
    const mayShrink =
      at.flow === 'in' && this.#stack.length > 0 && [...olds.values()].some(isRequiredMethod);
    const findings: Finding[] = [];
    for (const [name, member] of olds) {
      const current = nows.get(name);
      const inner = { ...at, path: `${at.path}.${name}` };
      if (current !== undefined) findings.push(...this.values(member, current, inner));
      else if (!mayShrink) findings.push(...broken(inner, 'removed'));
    }
    for (const [name, { flags }] of at.flow === 'in' && !isNominal(old) ? nows : []) {
      if (olds.has(name) || flags & ts.SymbolFlags.Optional) continue;
      findings.push({ type: 'growth', text: `${at.path}.${name}: newly required` });
    }
    const [oldValue, value] = [old.getStringIndexType(), now.getStringIndexType()];
    if (oldValue !== undefined && value !== undefined)
      findings.push(...this.#compare(oldValue, value, at));
    return [
      ...findings,
      ...this.#overloads(old.getCallSignatures(), now.getCallSignatures(), at),
      ...this.#overloads(old.getConstructSignatures(), now.getConstructSignatures(), at),
    ];
  }

  #overloads(olds: readonly ts.Signature[], nows: readonly ts.Signature[], at: Position): Findings {
    // For ties: a deprecated signature stands first, and a released one last, which `Parameters<>` reads.
    const ordered = [...nows.slice(0, 1), ...nows.slice(1).toReversed()];
    return olds
      .filter(({ declaration }) => !isPrivate(declaration))
      .flatMap(
        (old) =>
          best(ordered.map((now) => this.#signature(old, now, at))) ??
          broken(at, 'no longer callable'),
      );
  }

  #signature(old: ts.Signature, now: ts.Signature, at: Position): Findings {
    const flow = at.flow === 'in' ? 'out' : 'in';
    const kept = old.parameters.flatMap(({ name }, index) => {
      const inner: Position = { path: `${at.path}(${name})`, flow };
      const type = now.getTypeParameterAtPosition(index);
      // The compiler answers `any` beyond the last parameter, unless that is a rest parameter.
      if (index >= now.parameters.length && type.flags & ts.TypeFlags.Any)
        return broken(inner, 'removed');
      return this.#compare(old.getTypeParameterAtPosition(index), type, inner);
    });
    const added = now.parameters
      .slice(old.parameters.length)
      .filter((parameter) => flow === 'in' && isRequiredParameter(parameter))
      .flatMap(({ name }) => broken(at, `new required parameter ${name}`));
    const result = { ...at, path: `${at.path}()` };
    return [...kept, ...added, ...this.#compare(old.getReturnType(), now.getReturnType(), result)];
  }

  #pairwise(olds: readonly ts.Type[], nows: readonly ts.Type[], at: Position): Findings {
    return olds.flatMap((old, index) => this.#compare(old, nows[index] ?? old, at));
  }

  #argumentsOf(type: ts.Type): readonly ts.Type[] {
    if (!(objectFlagsOf(type) & ts.ObjectFlags.Reference)) return [];
    // The flag marks a TypeReference.
    const reference = type as ts.TypeReference;
    return this.#checker
      .getTypeArguments(reference)
      .slice(0, reference.target.typeParameters?.length ?? 0);
  }

  #show(type: ts.Type): string {
    return this.#checker.typeToString(type);
  }
}

function broken({ path }: Position, what: string): Findings {
  return [{ type: 'break', text: `${path}: ${what}` }];
}

/** The candidate with the fewest problems. */
function best(candidates: readonly Findings[]): Findings | undefined {
  const problems = (findings: Findings): number =>
    findings.filter(({ type }) => type !== 'use').length;
  return candidates.toSorted((a, b) => problems(a) - problems(b))[0];
}

/** The alias, interface or class that names a type. A class names its instances, not its constructor. */
function nameOf(type: ts.Type): ts.Symbol | undefined {
  return type.aliasSymbol ?? (isInstance(type) ? type.getSymbol() : undefined);
}

/** Whether this is an interface or class of the standard library or of a dependency. */
function isForeign(type: ts.Type): boolean {
  const file = type.getSymbol()?.declarations?.[0]?.getSourceFile().fileName ?? '';
  return isInstance(type) && file.includes('/node_modules/');
}

/** Public members by name. The compiler's serial numbers are stripped from symbol keys. */
function membersOf(type: ts.Type): ReadonlyMap<string, ts.Symbol> {
  return new Map(
    type
      .getProperties()
      .filter(
        ({ name, valueDeclaration }) =>
          !/^#|^prototype$/.test(name) && !isPrivate(valueDeclaration),
      )
      .map((member) => [member.name.replace(/^__@(.*)@\d+$/, '[$1]'), member]),
  );
}

/** Only instances of the class itself have its `#private` fields, so no program has an implementation that could lack a member. */
function isNominal(type: ts.Type): boolean {
  return type.getProperties().some(({ name }) => name.startsWith('#'));
}

function isPrivate(node: ts.Declaration | undefined): boolean {
  return node !== undefined && (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) !== 0;
}

function isRequiredMethod({ flags }: ts.Symbol): boolean {
  return (flags & (ts.SymbolFlags.Method | ts.SymbolFlags.Optional)) === ts.SymbolFlags.Method;
}

function isRequiredParameter({ valueDeclaration: node }: ts.Symbol): boolean {
  return (
    node !== undefined &&
    ts.isParameter(node) &&
    !(node.questionToken ?? node.initializer ?? node.dotDotDotToken)
  );
}

function isInstance(type: ts.Type): boolean {
  return (objectFlagsOf(type) & (ts.ObjectFlags.ClassOrInterface | ts.ObjectFlags.Reference)) !== 0;
}

function isObject({ flags }: ts.Type): boolean {
  return (flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;
}

function objectFlagsOf(type: ts.Type): number {
  // The flag marks an ObjectType.
  return type.flags & ts.TypeFlags.Object ? (type as ts.ObjectType).objectFlags : 0;
}

function variantsOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}
