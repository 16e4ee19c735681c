// An entry is the text of its changeset, without a commit hash. All packages share one version, so dependency updates are no news.
module.exports = {
  getReleaseLine: async ({ summary }) => `- ${summary.trim().replaceAll('\n', '\n  ')}`,
  getDependencyReleaseLine: async () => '',
};
