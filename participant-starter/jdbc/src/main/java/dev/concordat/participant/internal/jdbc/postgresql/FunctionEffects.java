package dev.concordat.participant.internal.jdbc.postgresql;

import dev.concordat.participant.internal.jdbc.dialect.IndependentJdbc;
import dev.concordat.participant.internal.support.DaemonThreads;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcOperations;

/**
 * Finds the database's functions and views that may send a notification or take an advisory lock,
 * directly or through the objects that they use. Neither shows as a write. The check is textual, so
 * SQL that a function builds at run time is not detected. Thread-safe.
 */
final class FunctionEffects {

    private static final Logger LOG = LoggerFactory.getLogger(FunctionEffects.class);
    private static final String BEFORE = "(?<![\\p{L}\\p{N}_])(?:";
    private static final String AFTER = ")(?![\\p{L}\\p{N}_])";

    /** The functions that notify, or run SQL from a string, which a parse tree does not show. */
    private static final String CALLS = "pg_notify|query_to_xml|query_to_xml_and_xmlschema";

    /**
     * Also matches the NOTIFY command in a body, including dynamic SQL and dollar quotes, but not a qualified column.
     */
    private static final Pattern IN_FUNCTION = Pattern.compile(BEFORE + CALLS + "|(?<!\\.)notify" + AFTER);

    /** A view cannot contain commands, so only function calls match. */
    private static final Pattern IN_VIEW = Pattern.compile(BEFORE + CALLS + AFTER);

    private static final long CACHE_TTL_NANOS = Duration.ofMinutes(1).toNanos();

    /**
     * For views and SQL-standard function bodies, the text is the names of the functions and relations in the stored parse
     * tree. {@code pg_get_viewdef} and {@code pg_get_functiondef} would lock those relations, and so wait behind any
     * TRUNCATE, ALTER TABLE or REFRESH. Triggers are left out: they fire on writes, which are prepared in any case.
     */
    private static final String DEFINITIONS = """
            select lower(o.name) as name, o.view,
                   lower(concat_ws(' ', o.source, (
                     select string_agg(distinct case used[1] when 'funcid' then used[2]::oid::regproc::text
                                                else used[2]::oid::regclass::text end, ' ')
                       from regexp_matches(o.tree::text, '(funcid|relid) ([0-9]+)', 'g') as used))) as text
              from (select p.proname, p.pronamespace, p.prosrc, p.prosqlbody, false
                      from pg_catalog.pg_proc p
                      join pg_catalog.pg_language l on l.oid = p.prolang
                     where p.prokind in ('f', 'p') and p.prorettype <> 'pg_catalog.trigger'::regtype
                       and l.lanname not in ('c', 'internal')
                    union all
                    select c.relname, c.relnamespace, '', r.ev_action, true
                      from pg_catalog.pg_class c
                      join pg_catalog.pg_rewrite r on r.ev_class = c.oid and r.ev_type = '1'
                   ) as o (name, namespace, source, tree, view)
              join pg_catalog.pg_namespace n on n.oid = o.namespace
             where n.nspname not in ('pg_catalog', 'information_schema')
            """;

    private final JdbcOperations jdbc;
    private final LongSupplier nanoClock;
    private final Executor background;
    private final CachedLookup<CachedNames> firstRead = new CachedLookup<>(this::read);
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private final AtomicReference<@Nullable CachedNames> cache = new AtomicReference<>();

    /** A catalog object's name and text, in lower case. Several functions may share a name. */
    record Definition(String name, String text, boolean view) {

        boolean notifies() {
            return (view ? IN_VIEW : IN_FUNCTION).matcher(text).find();
        }

        boolean locks() {
            return PostgresTraits.Effect.LOCKS_TRANSACTION.occursIn(text);
        }

        boolean locksSession() {
            return PostgresTraits.Effect.LOCKS_SESSION.occursIn(text);
        }
    }

    private record CachedNames(
            @Nullable Pattern notifying,
            @Nullable Pattern locking,
            @Nullable Pattern lockingSession,
            long loadedAt) {}

    /** {@code nanoClock} is a monotonic clock, used to reload the catalog periodically. */
    FunctionEffects(DataSource phaseTwo, LongSupplier nanoClock) {
        this(phaseTwo, nanoClock, task -> DaemonThreads.start("concordat-notifiers", task));
    }

    FunctionEffects(DataSource phaseTwo, LongSupplier nanoClock, Executor background) {
        this.background = background;
        this.nanoClock = nanoClock;
        this.jdbc = IndependentJdbc.of(phaseTwo);
    }

    boolean mayNotify(String sql) {
        return mentions(sql, names().notifying());
    }

    boolean mayLock(String sql) {
        return mentions(sql, names().locking());
    }

    boolean mayLockSession(String sql) {
        return mentions(sql, names().lockingSession());
    }

    private static boolean mentions(String sql, @Nullable Pattern names) {
        return names != null && names.matcher(sql).find();
    }

    private CachedNames names() {
        CachedNames cached = cache.get();
        if (cached == null) {
            cached = firstRead.get();
            cache.compareAndSet(null, cached);
        }
        return cached;
    }

    /** Reads the catalog again in the background if the list is stale. Never blocks: the caller enforces lock timeouts. */
    void refresh() {
        CachedNames cached = cache.get();
        if (cached != null
                && nanoClock.getAsLong() - cached.loadedAt() > CACHE_TTL_NANOS
                && refreshing.compareAndSet(false, true)) {
            background.execute(() -> replace(cached));
        }
    }

    private void replace(CachedNames stale) {
        try {
            cache.set(read());
        } catch (RuntimeException e) {
            LOG.warn(
                    "Could not list the functions and views that notify or lock, keeping the last list, problem={}",
                    e.toString());
            cache.set(
                    new CachedNames(stale.notifying(), stale.locking(), stale.lockingSession(), nanoClock.getAsLong()));
        } finally {
            refreshing.set(false);
        }
    }

    private CachedNames read() {
        List<Definition> definitions = jdbc.query(
                DEFINITIONS,
                (row, number) -> new Definition(
                        row.getString("name"), String.valueOf(row.getString("text")), row.getBoolean("view")));
        return new CachedNames(
                pattern(closure(Definition::notifies, definitions)),
                pattern(closure(Definition::locks, definitions)),
                pattern(closure(Definition::locksSession, definitions)),
                nanoClock.getAsLong());
    }

    private static @Nullable Pattern pattern(Set<String> names) {
        return names.isEmpty()
                ? null
                : Pattern.compile(
                        names.stream().sorted().map(Pattern::quote).collect(Collectors.joining("|", BEFORE, AFTER)),
                        Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
    }

    /** Returns the objects whose text has the effect and, transitively, the objects that mention them. */
    static Set<String> closure(Predicate<Definition> effect, List<Definition> definitions) {
        Set<String> names = new HashSet<>();
        Predicate<Definition> matches = effect;
        while (true) {
            Set<String> next = definitions.stream()
                    .filter(definition -> !names.contains(definition.name()))
                    .filter(matches)
                    .map(Definition::name)
                    .collect(Collectors.toSet());
            Pattern mentioned = pattern(next);
            if (mentioned == null) {
                return Set.copyOf(names);
            }
            names.addAll(next);
            matches = definition -> mentioned.matcher(definition.text()).find();
        }
    }
}
