/** Members may add this to their name, so that a process that starts again is a new member: `web-1f0c9a2b`. */
const RANDOM_SUFFIX = /-[0-9a-f]{8}$/;

/** The name of a member without its random suffix, if it has one. */
export function withoutSuffix(memberName: string): string {
  return memberName.replace(RANDOM_SUFFIX, '');
}

/** Whether a member belongs to an instance: it has the same name, perhaps with a random suffix. */
export function isMemberOf(memberName: string, instanceId: string): boolean {
  return memberName === instanceId || withoutSuffix(memberName) === instanceId;
}
