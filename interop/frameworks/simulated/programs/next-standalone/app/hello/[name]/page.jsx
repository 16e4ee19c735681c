export default async function Hello({ params }) {
  return <h1>Hello, {(await params).name}</h1>;
}
