import * as z from 'zod';

// ---- GET /product ----

export const productSettingsSchema = z
  .object({
    name: z.string().optional().describe('As -product.name takes it. Absent if none is known.'),
    settings: z
      .record(z.string(), z.string())
      .optional()
      .describe('By YAML path, without credentials or addresses. Absent without -product.config.'),
    behindService: z.boolean().optional().describe('Whether only ready pods get requests.'),
    servers: z.array(z.string()).describe('The members that run ml-server.'),
  })
  .meta({ id: 'ProductSettings' });
