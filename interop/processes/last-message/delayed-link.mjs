// Loopback delivers within the sender's system call, which hides a socket that closes too early. Small kernels lack netem,
// so this link is a TUN device that returns each IP packet after a delay. It needs a network namespace of its own.
import { execFileSync } from 'node:child_process';
import { constants, openSync, readSync, writeSync } from 'node:fs';

/** What listens on `NEAR` can be reached at `FAR`, with the delay in each direction. */
export const [NEAR, FAR] = ['10.76.0.1', '10.76.0.2'];
const DELAY_MS = 15;

/** Node.js has no ioctl(). This is TUNSETIFF with IFF_TUN and IFF_NO_PI. */
const CREATE_DEVICE = 'ioctl(STDIN, 0x400454ca, $r = pack("Z16 s x22", "far0", 0x1001)) or die $!';

export function openDelayedLink() {
  const fd = openSync('/dev/net/tun', constants.O_RDWR | constants.O_NONBLOCK);
  // As a standard stream of the child, the descriptor would become blocking.
  execFileSync('sh', ['-c', 'perl -e "$0" <&3', CREATE_DEVICE], { stdio: ['ignore', 1, 2, fd] });
  execFileSync('ip', ['address', 'add', `${NEAR}/24`, 'dev', 'far0']);
  execFileSync('ip', ['link', 'set', 'far0', 'txqueuelen', '10000', 'up']);
  setInterval(() => {
    for (const packet of waitingPackets(fd)) setTimeout(writeSync, DELAY_MS, fd, reflected(packet));
  }, 2);
}

function* waitingPackets(fd) {
  const buffer = Buffer.alloc(1500);
  try {
    for (;;) yield buffer.subarray(0, readSync(fd, buffer));
  } catch (error) {
    if (error.code !== 'EAGAIN') throw error;
  }
}

/** A copy with the source and destination swapped, which leaves the checksums valid. */
function reflected(packet) {
  const copy = Buffer.from(packet);
  packet.copy(copy, 12, 16, 20);
  packet.copy(copy, 16, 12, 16);
  return copy;
}
