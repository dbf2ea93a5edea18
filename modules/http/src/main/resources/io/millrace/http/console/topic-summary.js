// The figures of a topic, in a line below its name.

import {h, replace} from './dom.js';
import {get, path} from './api.js';
import {bytes, count, plural, rate} from './format.js';
import {MessageCount} from './message-count.js';
import {PartitionRates} from './partition-rates.js';

export class TopicSummary {
  constructor(name, {signal, fail}) {
    this.name = name;
    this.signal = signal;
    this.fail = fail;
    this.count = new MessageCount(signal);
    this.element = h('p', {class: 'summary figures'});
    this.conflicts = h('div');
    this.rates = new PartitionRates();
    this.delayed = 0;
  }

  /// Shows the newest figures, and returns the description of the topic.
  async refresh() {
    const topic = this.topic = await get(path`topics/${this.name}`, {}, this.signal);
    this.rates.update(topic, performance.now());
    await this.showAfter(Promise.all([this.count.update(topic), this.countDelayed()]));
    return topic;
  }

  async countDelayed() {
    if (this.delayed || this.topic.settings?.some(({name, value}) => name === 'delivery.delay' && value === 'on'))
      this.delayed = (await get(path`topics/${this.name}/delayed`, {}, this.signal)).messages;
  }

  /// If counting fails, the page says why, and still has all other figures.
  async showAfter(counting) {
    try {
      await counting;
      this.fail(null, this);
    } catch (error) {
      if (!this.signal.aborted) this.fail(error, this);
    }
    this.show();
  }

  show() {
    const {topic} = this;
    replace(this.conflicts, topic.key_conflicts.map(({summary, fix}) => h('p', {class: 'problem'}, `${summary} ${fix}`)));
    const source = topic.config?.['view.source'];
    replace(this.element, [
      source && `view of ${source}`, this.messages(), this.delayed > 0 && `${count(this.delayed)} delayed`,
      plural(topic.num_partitions, 'partition'), plural(topic.replication_factor, 'replica'),
      topic.size_bytes !== null && bytes(topic.size_bytes), this.rates.total !== null && `${rate(this.rates.total)} messages/s`,
      topic.owner && `owned by ${topic.owner}`,
      ...topic.held_by.map(held => `${plural(held.messages, 'message')} kept for ${held.group_id}`),
    ].filter(Boolean).map((figure, i) => [i > 0 && ' · ', h('span', null, figure)]));
  }

  messages() {
    const {messages, isExact, partitions} = this.count.total();
    if (partitions === 0) return null;
    const countAll = () => this.showAfter(this.count.run(Infinity, () => this.show()));
    return [
      !isExact && 'at most ', plural(messages, 'message'),
      partitions < this.topic.num_partitions && ` in ${plural(partitions, 'available partition')}`,
      this.count.hasUncounted() && [' ', h('button', {class: 'small', title: 'Reads the whole topic', disabled: this.count.isRunning, click: countAll},
        this.count.isRunning ? 'Counting' : 'Count')],
    ];
  }
}
