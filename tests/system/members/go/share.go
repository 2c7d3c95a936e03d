// A share consumer with the arguments, input and output of java/ShareClient.java.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var acknowledgeTypes = map[string]kgo.AckStatus{
	"ACCEPT": kgo.AckAccept, "RELEASE": kgo.AckRelease, "REJECT": kgo.AckReject}

type worker struct {
	client   *kgo.Client
	held     map[string]*kgo.Record // by offset
	failures chan error
}

func share(arguments []string) {
	w := worker{held: map[string]*kgo.Record{}, failures: make(chan error, 100)}
	w.client = must(kgo.NewClient(kgo.SeedBrokers(arguments[0]), kgo.ConsumeTopics(arguments[1]),
		kgo.ShareGroup(arguments[2]), kgo.FetchMaxWait(500*time.Millisecond),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			if err := results.Error(); err != nil {
				w.failures <- err
			}
		})))
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		if words[0] == "poll" {
			fmt.Println("ok", w.poll(must(strconv.Atoi(strings.TrimPrefix(words[1], "ms=")))))
		} else {
			fmt.Println("ok", w.acknowledge(words[1:]))
		}
	}
	w.client.Close()
}

// Returns OFFSET:DELIVERY_COUNT for each record.
func (w worker) poll(milliseconds int) (answer string) {
	ctx, cancel := context.WithTimeout(context.Background(),
		time.Duration(milliseconds)*time.Millisecond)
	defer cancel()
	for answer == "" && ctx.Err() == nil {
		fetches := w.client.PollFetches(ctx)
		if err := fetches.Err(); !errors.Is(err, context.DeadlineExceeded) {
			check(err)
		}
		for _, record := range fetches.Records() {
			w.held[fmt.Sprint(record.Offset)] = record
			answer += fmt.Sprintf("\t%d:%d", record.Offset, record.DeliveryCount())
		}
	}
	return answer
}

// The options are OFFSET=TYPE. Returns the errors of the acknowledgements.
func (w worker) acknowledge(options []string) (answer string) {
	for _, option := range options {
		offset, kind, _ := strings.Cut(option, "=")
		w.held[offset].Ack(acknowledgeTypes[kind])
	}
	check(w.client.FlushAcks(context.Background()))
	for len(w.failures) > 0 {
		answer += fmt.Sprint("\t", <-w.failures)
	}
	return answer
}
