package main

import (
	"fmt"
	"log"
	"os"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

func main() {
	servers := os.Getenv("MILLRACE_BOOTSTRAP")
	if servers == "" {
		servers = "127.0.0.1:9092"
	}
	topic := "hello-go"
	names := []string{"Anna", "Bela", "Chen"}

	producer, err := kafka.NewProducer(&kafka.ConfigMap{
		"bootstrap.servers": servers, "enable.idempotence": true, "partitioner": "murmur2_random"})
	check(err)
	defer producer.Close()
	acknowledgements := make(chan kafka.Event)
	for _, name := range names {
		check(producer.Produce(&kafka.Message{
			TopicPartition: kafka.TopicPartition{Topic: &topic, Partition: kafka.PartitionAny},
			Key:            []byte(name),
			Value:          []byte("Hello, " + name),
		}, acknowledgements))
		check((<-acknowledgements).(*kafka.Message).TopicPartition.Error)
	}

	consumer, err := kafka.NewConsumer(&kafka.ConfigMap{
		"bootstrap.servers": servers, "group.id": "go-app", "auto.offset.reset": "earliest", "enable.auto.commit": false})
	check(err)
	defer consumer.Close()
	check(consumer.Subscribe(topic, nil))
	for range names { // a service would loop until it is stopped
		record, err := consumer.ReadMessage(-1)
		check(err)
		fmt.Println(record.TopicPartition.Offset, string(record.Value))
		_, err = consumer.CommitMessage(record)
		check(err)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
