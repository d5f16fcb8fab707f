package dev.concordat.participant.internal.jdbc.mysql;

import dev.concordat.participant.internal.recovery.Diagnosis;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.jdbc.core.JdbcOperations;

/** Judges a server by its variables, as the sessions of phase two have them. */
record ServerVariables(Map<String, String> values) {

    private static final String QUERY =
            "show variables where variable_name in ('version', 'version_comment', 'wsrep_on', 'aurora_version', 'performance_schema',"
                    + " 'xa_detach_on_prepare', 'transaction_isolation', 'tx_isolation', 'innodb_flush_log_at_trx_commit', 'log_bin', 'sync_binlog',"
                    + " 'innodb_flush_method')";

    private static final Pattern VERSION = Pattern.compile("(?:5\\.5\\.5-)?(\\d+\\.\\d+\\.\\d+)");
    private static final Pattern WITHOUT_XA = Pattern.compile(
            "TiDB|Vitess|PlanetScale|SingleStore|MemSQL|Doris|StarRocks|Dolt", Pattern.CASE_INSENSITIVE);

    static ServerVariables read(JdbcOperations jdbc) {
        Map<String, String> values = new HashMap<>();
        jdbc.query(QUERY, row -> {
            values.put(row.getString(1).toLowerCase(Locale.ROOT), row.getString(2));
        });
        return new ServerVariables(values);
    }

    private String get(String name) {
        return values.getOrDefault(name, "");
    }

    /** Returns what prevents the server from participating. */
    List<Diagnosis> findings() {
        Matcher unsupported = WITHOUT_XA.matcher(get("version") + " " + get("version_comment"));
        if (unsupported.find()) {
            return List.of(new Diagnosis(
                    "the server is " + unsupported.group() + ", which has no usable XA transactions",
                    "Use MySQL or MariaDB."));
        }
        List<Diagnosis> findings = new ArrayList<>();
        checkVersion().ifPresent(findings::add);
        if (get("wsrep_on").equals("ON")) {
            findings.add(new Diagnosis(
                    "the server is a node of a Galera cluster (wsrep_on=ON), which does not support XA transactions",
                    "Use a server with ordinary replication."));
        }
        if (get("xa_detach_on_prepare").equals("OFF")) {
            findings.add(
                    new Diagnosis(
                            "xa_detach_on_prepare is OFF, so a prepared branch would stay bound to its pooled connection",
                            "Run SET PERSIST xa_detach_on_prepare = ON, which is the default, and remove it from the session variables of the DataSource."));
        }
        if (get("transaction_isolation").equals("READ-UNCOMMITTED")
                || get("tx_isolation").equals("READ-UNCOMMITTED")) {
            findings.add(
                    new Diagnosis(
                            "the default isolation level is READ UNCOMMITTED, at which an unfinished branch looks committed",
                            "Set transaction_isolation to READ-COMMITTED or higher; single transactions may still use READ UNCOMMITTED."));
        }
        return List.copyOf(findings);
    }

    private Optional<Diagnosis> checkVersion() {
        boolean mariaDb = get("version").contains("MariaDB");
        // MySQL's XA transactions survive a crash together with the binary log only from 8.0.30 on.
        String oldest = mariaDb ? "10.11" : "8.0.30";
        Matcher version = VERSION.matcher(get("version"));
        if (!version.lookingAt() || Arrays.compare(numbers(version.group(1)), numbers(oldest)) >= 0) {
            return Optional.empty();
        }
        String product = mariaDb ? "MariaDB " : "MySQL ";
        return Optional.of(new Diagnosis(
                "the server is " + product + version.group(1) + ", and global transactions need " + product + oldest
                        + " or later",
                "Upgrade the server."));
    }

    /** Returns why the lock views of this server must not or cannot be read, if so. */
    Optional<Diagnosis> lockViewProblem(boolean onAnyVersion) {
        if (get("version").contains("MariaDB")) {
            return Optional.empty();
        }
        if (get("performance_schema").equals("OFF")) {
            return Optional.of(
                    new Diagnosis("performance_schema is OFF", "Restart the server with performance_schema=ON."));
        }
        Matcher version = VERSION.matcher(get("version"));
        if (onAnyVersion || !version.lookingAt() || !lockViewsCanStall(version.group(1))) {
            return Optional.empty();
        }
        return Optional.of(
                new Diagnosis(
                        "reading the lock views can stall MySQL " + version.group(1)
                                + " while it has many locks (bug 111082)",
                        "Upgrade to 8.0.40, 8.4.3, 9.1 or later, or accept that with concordat.participant.mysql-deadlock-detection=true."));
    }

    private static boolean lockViewsCanStall(String version) {
        String fixedIn = version.startsWith("8.0.") ? "8.0.40" : version.startsWith("8.4.") ? "8.4.3" : "9.1.0";
        return Arrays.compare(numbers(version), numbers(fixedIn)) < 0;
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.", -1))
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    boolean hasBinaryLog() {
        return get("log_bin").equals("ON");
    }

    boolean isAurora() {
        return values.containsKey("aurora_version");
    }

    /** Returns the settings with which a crash can lose a prepared or committed branch. */
    List<Diagnosis> unflushedCommits() {
        List<Diagnosis> settings = new ArrayList<>();
        String flush = get("innodb_flush_log_at_trx_commit");
        if (flush.equals("0") || flush.equals("2")) {
            settings.add(new Diagnosis(
                    "innodb_flush_log_at_trx_commit is " + flush, "Set innodb_flush_log_at_trx_commit=1."));
        }
        if (hasBinaryLog() && !get("sync_binlog").equals("1")) {
            settings.add(new Diagnosis("sync_binlog is " + get("sync_binlog"), "Set sync_binlog=1."));
        }
        if (get("innodb_flush_method").equals("nosync")) {
            settings.add(new Diagnosis("innodb_flush_method is nosync", "Remove innodb_flush_method."));
        }
        return settings;
    }
}
