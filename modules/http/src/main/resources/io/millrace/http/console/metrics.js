// What the nodes have measured.

import {get} from './api.js';

/// The bytes that are written to and read from each topic in a second, in the whole cluster: {orders: {in, out}}.
/// Null if the user may not see it.
export async function topicRates(signal) {
  try {
    const rates = Object.create(null);
    for (const {topics} of (await get('metrics/topics', {}, signal)).nodes) {
      for (const topic of topics) {
        const sum = rates[topic.topic] ??= {in: 0, out: 0};
        sum.in += topic.bytes_in_per_second;
        sum.out += topic.bytes_out_per_second;
      }
    }
    return rates;
  } catch (error) {
    if (error.status === 403) return null;
    throw error;
  }
}
