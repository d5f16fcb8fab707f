package dev.concordat.verification.services.script;

import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Service.Setting;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** A service, and an endless series of scripts for it. */
public record ScriptSuite(long seed, Service service) {

    /** The suites that run without a seed. Without options, only the first two run. */
    public static List<ScriptSuite> fixed() {
        return LongStream.range(0, 7).mapToObj(ScriptSuite::of).toList();
    }

    /** Seven consecutive seeds have all pools and libraries and both databases, and twelve have each pool on both. */
    public static ScriptSuite of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Set<Setting> settings = Arrays.stream(Setting.independent())
                .filter(setting -> random.nextBoolean() && setting != Setting.SMALL_POOL)
                .collect(Collectors.toSet());
        Service service = new Service(
                cycle(Server.values(), seed + seed / Pool.values().length),
                cycle(Pool.values(), seed),
                cycle(JdbcProxy.values(), random.nextInt()),
                cycle(Access.values(), seed),
                cycle(Client.values(), seed),
                settings);
        return new ScriptSuite(seed, service);
    }

    private static <T> T cycle(T[] values, long index) {
        return values[Math.floorMod(index, values.length)];
    }

    public Script script(int index) {
        return new ScriptGenerator(service, new SplittableRandom(seed * 1_000_003 + index)).script();
    }
}
