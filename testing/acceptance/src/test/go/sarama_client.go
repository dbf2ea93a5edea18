// Sarama for ClientsScenario, which describes arguments and output.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/Shopify/sarama"
)

const recordsPerCodec = 3

var codecs = map[string]sarama.CompressionCodec{
	"none":   sarama.CompressionNone,
	"gzip":   sarama.CompressionGZIP,
	"snappy": sarama.CompressionSnappy,
	"lz4":    sarama.CompressionLZ4,
}

func main() {
	bootstrap, topic := []string{os.Args[1]}, os.Args[2]
	start, first := number(os.Args[3]), number(os.Args[4])
	names := strings.Split(os.Args[5], ",")
	end := first + recordsPerCodec*len(names)
	for i, name := range names {
		produce(bootstrap, topic, start, first+i*recordsPerCodec, name)
	}
	lookUp(bootstrap, topic, start, first, end)
	consume(bootstrap, topic, first)
	consume(bootstrap, topic, end-first)
}

func settings() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.V2_2_0_0
	config.Producer.Return.Successes = true
	config.Producer.Flush.Messages = recordsPerCodec
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.Retention = time.Hour // without it, a version of OffsetCommit that Kafka 4 does not have
	return config
}

func produce(bootstrap []string, topic string, start, first int, codec string) {
	config := settings()
	config.Producer.Compression = codecs[codec]
	producer, err := sarama.NewSyncProducer(bootstrap, config)
	check(err)
	var messages []*sarama.ProducerMessage
	for i := first; i < first+recordsPerCodec; i++ {
		messages = append(messages, &sarama.ProducerMessage{
			Topic:     topic,
			Key:       sarama.StringEncoder(fmt.Sprintf("key %d", i)),
			Value:     sarama.StringEncoder(fmt.Sprintf("%d %s", i, strings.Repeat(".", 200))),
			Headers:   []sarama.RecordHeader{{Key: []byte("codec"), Value: []byte(codec)}},
			Timestamp: time.Unix(0, int64(start+i)*int64(time.Millisecond)),
		})
	}
	check(producer.SendMessages(messages))
	check(producer.Close())
}

func lookUp(bootstrap []string, topic string, start, first, end int) {
	client, err := sarama.NewClient(bootstrap, settings())
	check(err)
	topics, err := client.Topics()
	check(err)
	for _, name := range topics {
		if name == topic {
			partitions, err := client.Partitions(topic)
			check(err)
			fmt.Println("listed", len(partitions))
		}
	}
	for i := first; i < end; i++ {
		offset, err := client.GetOffset(topic, 0, int64(start+i))
		check(err)
		fmt.Println("found", offset)
	}
	check(client.Close())
}

// Reads `count` records as a member of a group, commits, and leaves.
func consume(bootstrap []string, topic string, count int) {
	group, err := sarama.NewConsumerGroup(bootstrap, topic, settings())
	check(err)
	check(group.Consume(context.Background(), []string{topic}, reader(count)))
	check(group.Close())
}

type reader int

func (reader) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (reader) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (count reader) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for i := 0; i < int(count); i++ {
		message := <-claim.Messages()
		fmt.Println("read", strings.Fields(string(message.Value))[0])
		session.MarkMessage(message, "")
	}
	return nil
}

func number(text string) int {
	value, err := strconv.Atoi(text)
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
