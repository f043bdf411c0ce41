/** Linux's `TCP_RTO_MIN` and `TCP_RTO_MAX`. The retransmission timeout doubles with each retry. */
export const rtoMinUs = 200_000;
export const rtoMaxUs = 120_000_000;
