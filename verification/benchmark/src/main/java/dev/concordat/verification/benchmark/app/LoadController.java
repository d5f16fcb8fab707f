package dev.concordat.verification.benchmark.app;

import dev.concordat.verification.benchmark.tpcc.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Runs the callers of a load in this process. */
@RestController
class LoadController {

    private final Transfers transfers;
    private final ObjectProvider<Ordering> ordering;
    private final ApplicationAvailability availability;

    LoadController(Transfers transfers, ObjectProvider<Ordering> ordering, ApplicationAvailability availability) {
        this.transfers = transfers;
        this.ordering = ordering;
        this.availability = availability;
    }

    /** Uses plain threads, because the starter treats the tasks of a JDK executor differently from requests. */
    @PostMapping("/load/{length}/{seed}")
    Result run(@PathVariable Duration length, @PathVariable long seed, @RequestBody Load load)
            throws InterruptedException {
        SplittableRandom random = new SplittableRandom(seed);
        Samples samples = new Samples();
        long deadline = System.nanoTime() + length.toNanos();
        List<Thread> threads = new ArrayList<>();
        for (int caller = 0; caller < load.callers(); caller++) {
            Runnable step = stepOf(load, caller, random.split(), samples);
            threads.add(Thread.ofPlatform().start(() -> {
                while (System.nanoTime() - deadline < 0) {
                    step.run();
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return samples.result();
    }

    private Runnable stepOf(Load load, int caller, RandomGenerator random, Samples samples) {
        return switch (load) {
            case Load.Transfer transfer -> () -> transfers.run(transfer, random, samples);
            case Load.Orders orders -> {
                Terminal terminal = new Terminal(caller % orders.warehouses(), orders.warehouses(), random);
                Ordering service = ordering.getObject();
                yield () -> service.run(terminal, samples);
            }
        };
    }

    /** Replaces Actuator, whose request metrics would be part of every measurement. */
    @GetMapping("/actuator/health/readiness")
    ResponseEntity<Void> readiness() {
        return ResponseEntity.status(availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC ? 200 : 503)
                .build();
    }
}
