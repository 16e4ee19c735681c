/** The test's server, whose values the site caches. */
export async function load(name, options) {
  const response = await fetch(`${process.env.SOURCE}/${name}`, options);
  return await response.text();
}

/** Caches with a tag of the same name. */
export const loadTagged = (name) => load(name, { cache: 'force-cache', next: { tags: [name] } });
