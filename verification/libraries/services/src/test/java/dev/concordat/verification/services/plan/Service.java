package dev.concordat.verification.services.plan;

import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;

/** The libraries and settings of an application, which is deployed as a caller and a callee. */
public record Service(Server server, Pool pool, JdbcProxy proxy, Access access, Client client, Set<Setting> settings) {

    public enum Access {
        JDBC_CLIENT,
        DATA_JDBC,
        JPA,
        JPA_OPEN_IN_VIEW,
        MYBATIS,
        MYBATIS_PLUS,
        JOOQ
    }

    public enum Client {
        REST_CLIENT,
        WEB_CLIENT,
        FEIGN,
        RETROFIT,
        GRPC,
        DUBBO;

        /** Returns the clients that plans use. Only scripts use Dubbo. */
        static Client[] ofPlans() {
            return EnumSet.complementOf(EnumSet.of(DUBBO)).toArray(Client[]::new);
        }

        public boolean usesServlets() {
            return this != GRPC && this != DUBBO;
        }
    }

    public enum Setting {
        AUTO_COMMIT_OFF,
        /** Two connections, and without {@link #EARLY_PREPARE} a third for the conversation that a plan does not declare. */
        SMALL_POOL,
        /** Druid's wall, or a test query. */
        POOL_CHECKS,
        /** The second-level and query caches of Hibernate or MyBatis. */
        CACHES,
        VIRTUAL_THREADS,
        SNAPSHOTS,
        ONE_PHASE_COMMIT,
        /** Transactions select {@code Prepare.ON_RETURN}, unless their plan declares a conversation. */
        EARLY_PREPARE;

        /** Returns the settings that are chosen at random and covered in pairs. Plans do not depend on the other one. */
        public static Setting[] independent() {
            return EnumSet.complementOf(EnumSet.of(EARLY_PREPARE)).toArray(Setting[]::new);
        }
    }

    public Service {
        settings = Collections.unmodifiableSet(new TreeSet<>(settings));
    }

    public boolean has(Setting setting) {
        return settings.contains(setting);
    }

    /** PostgreSQL's driver rejects that in the transaction that a test query leaves open, also without the starter. */
    public boolean canSetIsolation() {
        return server != Server.POSTGRESQL
                || !has(Setting.AUTO_COMMIT_OFF)
                || (!has(Setting.POOL_CHECKS) && pool != Pool.DRUID);
    }

    public boolean usesJpa() {
        return access == Access.JPA || access == Access.JPA_OPEN_IN_VIEW;
    }
}
