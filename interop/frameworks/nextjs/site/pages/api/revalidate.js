export default async function revalidate(request, response) {
  await response.revalidate(request.query.path, {
    unstable_onlyGenerated: 'only' in request.query,
  });
  response.end();
}
