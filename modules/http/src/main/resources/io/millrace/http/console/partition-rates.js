// How fast the partitions of a topic grow, from their end offsets while the page is open.

/// The rates are the mean since the oldest of so many descriptions.
const MAX_READINGS = 7;

/// A partition is hot if it gets this many times the mean of the other partitions, and at least a message a second.
const HOT_FACTOR = 2;

export class PartitionRates {
  constructor() {
    this.readings = [];
    /// Messages a second by partition; null if that is not known.
    this.rates = [];
    /// Their sum; null until there are two readings.
    this.total = null;
  }

  /// Takes a new description of the topic. The end of a partition is null while its leader does not respond.
  update(topic, timeMs) {
    if (topic.topic_id !== this.topicId) this.readings = [];
    this.topicId = topic.topic_id;
    const ends = [];
    for (const partition of topic.partitions) ends[partition.partition] = partition.latest_offset;
    this.rates = ends.map((end, i) => {
      const first = this.readings.find(reading => Number.isInteger(reading.ends[i]));
      return end === null || !first ? null : Math.max(0, end - first.ends[i]) / (timeMs - first.timeMs) * 1000;
    });
    this.total = this.rates.some(rate => rate !== null) ? this.rates.reduce((sum, rate) => sum + (rate ?? 0), 0) : null;
    this.readings = [...this.readings.slice(2 - MAX_READINGS), {timeMs, ends}];
  }

  isHot(partition) {
    const rate = this.rates[partition];
    const others = this.rates.filter(each => each !== null).length - 1;
    return rate >= 1 && others > 0 && rate >= HOT_FACTOR * (this.total - rate) / others;
  }
}
