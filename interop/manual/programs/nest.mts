import { joinCluster } from '@ml/cluster';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Cron, ScheduleModule } from '@nestjs/schedule';

const secret = process.env.CLUSTER_SECRET;
const jobs = (await joinCluster({ join: 'dns+shop:7946', secret })).once();
const backUp = () => console.log('backup');

const thisMinute = () => new Date(Math.floor((Date.now() + 50) / 60_000) * 60_000);

class Backups {
  @Cron('0 3 * * *')
  nightly() {
    return jobs.run('backup', thisMinute(), backUp);
  }
}

@Module({ imports: [ScheduleModule.forRoot()], providers: [Backups] })
class App {}

await NestFactory.createApplicationContext(App, { logger: false });
