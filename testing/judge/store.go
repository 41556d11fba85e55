package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
	"golang.org/x/time/rate"
)

var workloads = map[string]traffic.Traffic{
	"etcd":       traffic.EtcdPutDeleteLease,
	"kubernetes": traffic.Kubernetes,
}

// minSuccesses keeps a run in which almost every request failed from passing.
const minSuccesses = 500

// judgeStore sends etcd's test traffic to an empty cluster, and validates the responses against etcd's model and the
// members' WAL files. The caller injects the faults, and controls the phases through standard input: after "running",
// a line ends the traffic; after "drained", the caller stops the members, and a second line starts the validation.
func judgeStore(workloadName, reportDir string, members []string) error {
	workload, known := workloads[workloadName]
	if !known {
		return fmt.Errorf("unknown traffic %q; use etcd or kubernetes", workloadName)
	}
	var endpoints, dataDirs []string
	for _, member := range members {
		endpoint, dataDir, _ := strings.Cut(member, "=")
		endpoints, dataDirs = append(endpoints, endpoint), append(dataDirs, dataDir)
	}
	log, err := zap.NewDevelopment()
	if err != nil {
		return err
	}
	// With etcd's 200 ms, a busy machine produces so many unknown outcomes that the search does not finish.
	traffic.RequestTimeout = 5 * time.Second

	input := bufio.NewScanner(os.Stdin)
	announce := func(phase string) {
		fmt.Println(phase)
		input.Scan()
	}
	reports, err := record(log, workload, endpoints, func() { announce("running") })
	if err != nil {
		return err
	}
	announce("drained")
	return check(log, workload, reports, dataDirs, reportDir)
}

// record runs the clients until during returns, and returns what they observed.
func record(log *zap.Logger, workload traffic.Traffic, endpoints []string, during func()) ([]report.ClientReport, error) {
	ctx := context.Background()
	ids, began := identity.NewIDProvider(), time.Now()
	clients, observers := client.NewSet(ids, began), client.NewSet(ids, began)
	if err := traffic.CheckEmptyDatabaseAtStart(ctx, log, endpoints, clients); err != nil {
		return nil, err
	}
	lastRevision, observed := make(chan int64, 1), make(chan error, 1)
	go func() {
		observed <- client.CollectClusterWatchEvents(ctx, client.CollectClusterWatchEventsParam{
			Lg: log, Endpoints: endpoints, MaxRevisionChan: lastRevision, ClientSet: observers,
		})
	}()

	var running sync.WaitGroup
	stop := make(chan struct{})
	if err := startClients(ctx, log, workload, endpoints, clients, &running, stop); err != nil {
		return nil, err
	}
	during()
	close(stop)
	running.Wait()

	// The validation requires that the history ends with a successful write.
	last, err := clients.NewClient(endpoints)
	if err != nil {
		return nil, err
	}
	bounded, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	response, err := last.Put(bounded, "end", "end")
	if err != nil {
		return nil, fmt.Errorf("the write after the faults failed: %w", err)
	}
	lastRevision <- response.Header.Revision
	select {
	case err = <-observed:
	case <-bounded.Done():
		err = errors.New("the watches did not receive the last revision")
	}
	if err != nil {
		return nil, err
	}
	return append(clients.Reports(), observers.Reports()...), nil
}

func startClients(ctx context.Context, log *zap.Logger, workload traffic.Traffic, endpoints []string,
	clients *client.ClientSet, running *sync.WaitGroup, stop <-chan struct{},
) error {
	profile, watches := traffic.KeyValueMedium, traffic.WatchDefault
	limiter := rate.NewLimiter(rate.Limit(profile.MaximalQPS), int(profile.MaximalQPS))
	keys, storage := traffic.NewKeyStore(10, "key"), traffic.NewKubernetesStorage()
	return errors.Join(
		traffic.SimulateKeyValueTraffic(ctx, running, &profile, endpoints, clients, workload, traffic.RunTrafficLoopParam{
			QPSLimiter: limiter, KeyStore: keys, Storage: storage, Finish: stop,
			IDs: clients.IdentityProvider(), LeaseIDStorage: identity.NewLeaseIDStorage(),
			NonUniqueRequestConcurrencyLimiter: traffic.NewConcurrencyLimiter(profile.MaxNonUniqueRequestConcurrency),
		}),
		traffic.SimulateWatchTraffic(ctx, running, &watches, endpoints, clients, workload, traffic.RunWatchLoopParam{
			QPSLimiter: limiter, KeyStore: keys, Storage: storage, Finish: stop, Config: watches, Logger: log,
		}),
		traffic.SimulateCompactionTraffic(ctx, running, nil, endpoints, clients, workload, traffic.RunCompactLoopParam{
			Period: time.Second, Finish: stop,
		}))
}

func check(log *zap.Logger, workload traffic.Traffic, reports []report.ClientReport, dataDirs []string, reportDir string) error {
	// PersistedRequests would skip a WAL that it cannot read.
	for _, dataDir := range dataDirs {
		if _, _, err := report.ReadWAL(log, dataDir); err != nil {
			return fmt.Errorf("etcd cannot read the WAL in %s: %w", dataDir, err)
		}
	}
	persisted, err := report.PersistedRequests(log, dataDirs)
	if err != nil {
		return err
	}
	config := validate.Config{ExpectRevisionUnique: workload.ExpectUniqueRevision()}
	result := validate.ValidateAndReturnVisualize(log, config, reports, persisted, 5*time.Minute)
	if err := result.Error(); err != nil {
		return errors.Join(err, result.Linearization.Visualize(log, filepath.Join(reportDir, "history.html")))
	}
	if result.Watch.Status != validate.Success || result.Serializable.Status != validate.Success {
		return errors.New("the watches and the serializable reads were not validated")
	}
	stats, events := traffic.CalculateStats(reports, 0, 24*time.Hour), 0
	for _, one := range reports {
		events += one.WatchEventCount()
	}
	if stats.Successes < minSuccesses {
		return fmt.Errorf("only %d requests succeeded", stats.Successes)
	}
	fmt.Printf("valid: %d successful requests, %d failed requests, %d watch events\n", stats.Successes, stats.Failures, events)
	return nil
}
