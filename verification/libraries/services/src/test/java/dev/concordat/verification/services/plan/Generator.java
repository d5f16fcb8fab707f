package dev.concordat.verification.services.plan;

import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Plan.Ending;
import dev.concordat.verification.services.plan.Plan.Feature;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Plan.Style;
import dev.concordat.verification.services.plan.Plan.Threading;
import dev.concordat.verification.services.plan.Plan.ValueKind;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Service.Setting;
import dev.concordat.verification.services.plan.Step.Action;
import dev.concordat.verification.services.plan.Step.Route;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Derives a service and its plans from a seed. */
public final class Generator {

    /** This many consecutive seeds combine every pool with every data access library. */
    static final int CYCLE = Pool.values().length * Access.values().length;

    /** One in this many seeds prepares early. It shares no factor with the cycle, so it meets every pool and library. */
    private static final int EARLY_PREPARE_EVERY = 5;

    private static final int PLANS = 25;
    private static final int ATTEMPTS = 500;

    private final SplittableRandom random;

    private Generator(long seed) {
        random = new SplittableRandom(seed);
    }

    public static Suite suite(long seed) {
        Generator generator = new Generator(seed);
        Service service = generator.service(Math.floorMod(seed, CYCLE), (seed + 1) % EARLY_PREPARE_EVERY == 0);
        return new Suite(
                seed,
                service,
                Stream.generate(() -> generator.plan(service))
                        .flatMap(Optional::stream)
                        .limit(PLANS)
                        .toList());
    }

    private Service service(int index, boolean earlyPrepare) {
        int pools = Pool.values().length;
        Set<Setting> settings = subset(Setting.independent());
        settings.addAll(subset(new Setting[] {Setting.SNAPSHOTS, Setting.ONE_PHASE_COMMIT}));
        if (earlyPrepare) {
            settings.add(Setting.EARLY_PREPARE);
        }
        return new Service(
                pick(Server.values()),
                List.of(Pool.values()).get(index % pools),
                pick(JdbcProxy.values()),
                List.of(Access.values()).get(index / pools),
                pick(Client.ofPlans()),
                settings);
    }

    /** Chooses the main values once, so that those with many constraints are not rarer than others. */
    private Optional<Plan> plan(Service service) {
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (int i = Math.min(2, random.nextInt(6)); i > 0; i--) {
            features.add(
                    random.nextInt(5) == 0 ? pick(new Feature[] {Feature.KEY, Feature.LOCK}) : pick(Feature.values()));
        }
        Threading threading = random.nextInt(3) == 0 ? Threading.CALLER : pick(Threading.values());
        ValueKind values = service.usesJpa() && random.nextBoolean() ? ValueKind.ENTITY : pick(ValueKind.values());
        Ending ending = ending();
        Action[] actions = actions(features);
        return Stream.generate(() -> new Plan(
                        features,
                        threading,
                        values,
                        ending,
                        pick(Style.values()),
                        random.nextBoolean() ? Repeat.OVERLAPPING : pick(Repeat.values()),
                        subset(Option.values()),
                        steps(actions, threading)))
                .limit(ATTEMPTS)
                .filter(plan -> new Grammar(service, plan).isValid())
                .findFirst()
                .map(plan -> withContention(service, plan));
    }

    /** Overlapping requests test a lock only if both change the customer that it guards. */
    private static Plan withContention(Service service, Plan p) {
        List<Step> steps = new ArrayList<>(p.steps());
        steps.add(new Step(Action.DEPOSIT, Route.LOCAL, 0, false));
        Plan contended = new Plan(
                p.features(), p.threading(), p.values(), p.ending(), p.style(), p.repeat(), p.options(), steps);
        return p.repeat() == Repeat.OVERLAPPING && new Grammar(service, contended).isValid() ? contended : p;
    }

    /** Endings that wait or restart a service are rare. */
    private Ending ending() {
        return pick(Arrays.stream(Ending.values())
                .flatMap(ending -> Collections.nCopies(
                        switch (ending) {
                            case RETURN -> 30;
                            case UNCHECKED_EXCEPTION, CHECKED_EXCEPTION, RETRIED_CALL -> 10;
                            case LOST_DECISION, REFUSED_COMMIT -> 6;
                            case LOST_RESPONSE, TIMEOUT -> 2;
                            case STOP, KILL -> 1;
                        },
                        ending)
                        .stream())
                .toArray(Ending[]::new));
    }

    private static Action[] actions(Set<Feature> features) {
        return Arrays.stream(Action.values())
                .filter(action -> switch (action) {
                    case READ -> true;
                    case INSERT, DEPOSIT, PREFETCH -> !features.contains(Feature.CONSISTENT_READ);
                    case SEND -> features.contains(Feature.OUTBOX);
                    case RESERVE, FIND_OR_RESERVE -> features.contains(Feature.TCC) || features.contains(Feature.SAGA);
                })
                .toArray(Action[]::new);
    }

    /** Runs millions of times when the fixed suites are selected, and so avoids streams. */
    private List<Step> steps(Action[] actions, Threading threading) {
        List<Step> steps = new ArrayList<>();
        for (int left = random.nextInt(4) + random.nextInt(4); left > 0; left--) {
            steps.add(new Step(
                    pick(actions),
                    random.nextInt(3) == 0 ? Route.LOCAL : pick(Route.values()),
                    random.nextBoolean() ? 0 : random.nextInt(Step.CUSTOMERS),
                    threading != Threading.CALLER && random.nextBoolean()));
        }
        return steps;
    }

    private <T> T pick(T[] values) {
        return values[random.nextInt(values.length)];
    }

    private <T extends Enum<T>> Set<T> subset(T[] values) {
        Set<T> subset = EnumSet.noneOf(values[0].getDeclaringClass());
        for (T value : values) {
            if (random.nextBoolean()) {
                subset.add(value);
            }
        }
        return subset;
    }
}
