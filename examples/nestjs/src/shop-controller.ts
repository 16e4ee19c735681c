import { promisify } from 'node:util';
import type { ShardedMap } from '@ml/cluster';
import { Controller, Get, Header, Inject, Param, Post, Req, UseGuards } from '@nestjs/common';
import { ThrottlerGuard } from '@nestjs/throttler';
import type { Request } from 'express';
import { loadPrice } from './load-price.ts';

declare module 'express-session' {
  interface SessionData {
    user: string;
  }
}

export const PRICES = Symbol('prices');

@Controller()
export class ShopController {
  readonly #prices: ShardedMap<number>;

  constructor(@Inject(PRICES) prices: ShardedMap<number>) {
    this.#prices = prices;
  }

  @Post('login/:user')
  @UseGuards(ThrottlerGuard)
  async logIn(@Req() request: Request, @Param('user') user: string): Promise<string> {
    await promisify(request.session.regenerate).call(request.session);
    request.session.user = user;
    return 'welcome\n';
  }

  @Get('me')
  @Header('Content-Type', 'text/plain')
  me(@Req() request: Request): string {
    return `${request.session.user ?? 'nobody'}\n`;
  }

  @Post('logout')
  async logOut(@Req() request: Request): Promise<string> {
    await promisify(request.session.destroy).call(request.session);
    return 'goodbye\n';
  }

  @Get('prices/:product')
  @Header('Content-Type', 'text/plain')
  async price(@Param('product') product: string): Promise<string> {
    const price = await this.#prices.fill(product, () => loadPrice(product), { ttlMs: 60_000 });
    return `${product} costs ${price}\n`;
  }
}
