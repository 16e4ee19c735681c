import type { FastifyInstance } from 'fastify';
import { readinessText } from '../../member/member.ts';
import type { HttpContext } from '../context.ts';
import { sendText } from '../page.ts';

/** `/ready` and `/-/ready` for load balancers and rollouts. `/-/healthy` only says that the process answers. S-8 */
export function readyRoutes(app: FastifyInstance, context: HttpContext): void {
  for (const path of ['/ready', '/-/ready']) {
    app.get(path, async (_request, reply) => {
      const readiness = await context.member.readiness();
      await sendText(reply, readiness.type === 'ready' ? 200 : 503, readinessText(readiness));
    });
  }
  app.get('/-/healthy', async (_request, reply) => await sendText(reply, 200, 'healthy'));
}
