/**
 * Slows down a link that is never quiet. A stuck replica often makes its leader retry without a pause. At the speed of a
 * local network, the minute that confirms such a stall takes several CPU minutes.
 */

/** More than the calls of one scenario send. */
const burstPackets = 1500;
/** More than heartbeats send, and no more than a loop of requests does under the delay. */
const packetsPerS = 25;
/** About the median of a wide network, which every system has to tolerate. */
const delayUs = 20_000;

/** Returns a function that counts a packet in its link's token bucket, and gives its further delay. */
export function busyLinkDelays(): (link: object, nowUs: number) => number {
  const buckets = new Map<object, { tokens: number; atUs: number }>();
  return (link, nowUs) => {
    const bucket = buckets.get(link) ?? { tokens: burstPackets, atUs: nowUs };
    const tokens = Math.min(burstPackets, bucket.tokens + ((nowUs - bucket.atUs) * packetsPerS) / 1e6);
    bucket.tokens = Math.max(0, tokens - 1);
    bucket.atUs = nowUs;
    buckets.set(link, bucket);
    return tokens < 1 ? delayUs : 0;
  };
}
