import type { FastifyInstance } from 'fastify';
import { readinessText } from '../../member/member.ts';
import type { HttpContext } from '../context.ts';
import { html } from '../html/html.ts';
import { sendPage } from '../page.ts';

const LINKS = [
  { href: '/ui/', text: 'Console', about: 'the cluster at a glance, live' },
  {
    href: '/ring',
    text: 'Ring',
    about: 'instances of the ring, their states, tokens and ownership',
  },
  {
    href: '/memberlist',
    text: 'Memberlist',
    about: 'members, keys of the replicated store, messages',
  },
  { href: '/services', text: 'Services', about: 'the parts of this node and their states' },
  { href: '/ready', text: 'Ready', about: 'whether this node may get work, and what it waits for' },
  { href: '/metrics', text: 'Metrics', about: 'for Prometheus' },
  { href: '/config', text: 'Configuration', about: 'every option as YAML' },
  {
    href: '/config?mode=diff',
    text: 'Configuration, changed',
    about: 'options that differ from their defaults',
  },
  { href: '/config?mode=defaults', text: 'Configuration, defaults', about: 'every default' },
  { href: '/api/v1/journal', text: 'Journal', about: 'recent events, as JSON' },
  { href: '/api/v1/openapi.json', text: 'API', about: 'what programs can ask, as OpenAPI' },
  { href: '/api/v1/status/buildinfo', text: 'Build', about: 'version and revision as JSON' },
] as const;

/** `/admin`: a list of all pages. */
export function indexRoutes(app: FastifyInstance, context: HttpContext): void {
  app.get('/admin', async (request, reply) => {
    await sendPage(request, reply, {
      title: context.member.kv.name,
      body: html`<p>${readinessText(await context.member.readiness())}</p>
<ul>${LINKS.map(
        (link) => html`<li><a href="${link.href}">${link.text}</a>: ${link.about}</li>
`,
      )}</ul>`,
    });
  });
}
