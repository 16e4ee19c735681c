import * as identities from '../core/identity.ts';

/** @deprecated Use `MemberPool.identityOf`. */
export interface IdentityParts extends Omit<identities.Identity, 'address'> {
  readonly port: number;
}

/** Adds the deprecated members of `MemberPool`. */
export class PoolWithIds extends identities.MemberPool {
  /** By id. An entry without references is free. */
  readonly #slots: { readonly name: string; references: number }[] = [];

  /** Names held by {@link acquire}. @deprecated Use `memberCount` of a memberlist. */
  get size(): number {
    return this.#slots.filter(({ references }) => references > 0).length;
  }

  /** @deprecated Identify members by name. */
  lookup(name: string): number {
    return this.#slots.findIndex((slot) => slot.references > 0 && slot.name === name);
  }

  /** @deprecated Identify members by name. */
  acquire(name: string): number {
    let id = this.lookup(name);
    if (id < 0) id = this.#slots.findIndex(({ references }) => references === 0);
    if (id < 0) id = this.#slots.length;
    this.#slots[id] = { name, references: (this.#slots[id]?.references ?? 0) + 1 };
    return id;
  }

  /** @deprecated Identify members by name. */
  release(id: number): void {
    const slot = this.#slots[id];
    if (slot !== undefined && slot.references > 0) slot.references -= 1;
  }

  /** @deprecated Use {@link identityOf}. */
  identity(_id: number, { name, ip, port, meta, versions }: IdentityParts): identities.Identity {
    const copies = { addr: ip.slice(), meta: meta?.slice(), versions: versions.slice() };
    return this.identityOf({ type: 'alive', node: name, port, incarnation: 0, ...copies });
  }

  /** @deprecated Call `encode`: its result is no longer cached. */
  announcement(
    _id: number,
    _news: {
      readonly identity: identities.Identity;
      readonly incarnation: number;
      readonly hasMeta: boolean;
    },
    encode: () => Uint8Array,
  ): Uint8Array {
    return encode();
  }
}
