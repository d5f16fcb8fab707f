package dev.concordat.verification.benchmark.app;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.springframework.web.client.RestClient;

/** Runs transfers from the accounts of the customers service to those of the stock service. */
record Transfers(
        Product product,
        List<Accounts> accountsByDatabase,
        Service.Setup setup,
        RestClient customers,
        RestClient stock,
        RestCaller restCaller) {

    /** The number of a transaction's final transfers whose calls are timed. */
    private static final int TIMED_TRANSFERS = 4;

    void run(Load.Transfer load, RandomGenerator random, Samples samples) {
        int from = random.nextInt(Load.ACCOUNTS);
        int to = random.nextInt(Load.ACCOUNTS);
        Runnable work = () -> transfer(load, from, to, samples);
        samples.measured.record(() -> {
            if (product instanceof Concordat concordat && load.flow() == Load.Flow.EARLY_PREPARE) {
                concordat.runWithEarlyPrepare(work);
            } else if (product instanceof Concordat && load.flow() == Load.Flow.REST) {
                restCaller.post(List.of(url(setup.customers(), from, -1), url(setup.stock(), to, 1)));
            } else {
                product.runAtomically(work);
            }
        });
    }

    private void transfer(Load.Transfer load, int from, int to, Samples samples) {
        for (int i = 0; i < load.count(); i++) {
            long start = System.nanoTime();
            transferOnce(load.flow(), (from + i) % Load.ACCOUNTS, (to + i) % Load.ACCOUNTS);
            if (i > 0 && i >= load.count() - TIMED_TRANSFERS) {
                samples.lastCalls.add(Samples.millisSince(start) / 2);
            }
        }
        if (load.pause().isPositive()) {
            sleep(load.pause());
        }
    }

    private void transferOnce(Load.Flow flow, int from, int to) {
        if (flow == Load.Flow.LOCAL) {
            accountsByDatabase.get(0).add(from, -1);
            accountsByDatabase.get(1).add(to, 1);
        } else {
            customers.post().uri(url(setup.customers(), from, -1)).retrieve().toBodilessEntity();
            stock.post().uri(url(setup.stock(), to, 1)).retrieve().toBodilessEntity();
        }
    }

    private static URI url(String service, int account, int amount) {
        return URI.create(service + "/accounts/" + account + "/" + amount);
    }

    private static void sleep(Duration pause) {
        try {
            Thread.sleep(pause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The caller was interrupted", e);
        }
    }
}
