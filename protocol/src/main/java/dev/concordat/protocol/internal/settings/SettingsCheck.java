package dev.concordat.protocol.internal.settings;

import dev.concordat.protocol.internal.UserInput;
import dev.concordat.protocol.internal.settings.SettingFinding.Severity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Enforces that every {@code concordat.*} key is either bound or reported (ADR 52). Spring's binder determines whether
 * a spelling is bound ({@link SettingEntry#binds}); its rules are not duplicated here.
 */
public final class SettingsCheck {

    static final String PREFIX = "concordat";

    /** The most characters by which a typo differs from the intended name. */
    private static final int MAX_TYPO_DISTANCE = 2;

    /** Larger than the distance between any two names. */
    private static final int UNRELATED_PENALTY = 1_000;

    /** Allows for a byte order mark before the first key of a file, and for a block indented under {@code spring}. */
    private static final Pattern PREFIXED = Pattern.compile("(?i)\\W*(spring\\.)?" + PREFIX + "[._\\[].*");

    private static final Pattern QUOTED = Pattern.compile("([\"']).*\\1");
    private static final Pattern INDEX = Pattern.compile("[0-9]*");

    private final List<Setting> settings;
    private final ConfigurableEnvironment environment;
    private final Predicate<String> critical;
    private final boolean strict;

    /** For each property that is set, the entry that takes effect. */
    private final Map<Setting, SettingEntry> effective = new HashMap<>();

    private SettingsCheck(
            List<Setting> settings, ConfigurableEnvironment environment, Predicate<String> critical, boolean strict) {
        this.settings = settings;
        this.environment = environment;
        this.critical = critical;
        this.strict = strict;
    }

    /**
     * Returns what is wrong with the {@code concordat.*} keys of the environment.
     *
     * @param owner prefix of the names of the types whose properties exist; empty for all on the class path
     * @param critical selects, by name, the properties of which a near miss is fatal
     * @param strict whether every unknown key is fatal, unless it may be meant for another program
     */
    public static List<SettingFinding> run(
            ConfigurableEnvironment environment, String owner, Predicate<String> critical, boolean strict) {
        List<Setting> settings = SettingMetadata.read(owner);
        if (settings.stream().noneMatch(setting -> setting.name().equals(PREFIX + ".cluster-id"))) {
            return List.of(new SettingFinding(
                    PREFIX,
                    "misspelt properties cannot be detected, because Concordat's configuration metadata is missing",
                    "Keep " + SettingMetadata.FILE + " of Concordat's jars when you repackage them",
                    Severity.WARNING));
        }
        return new SettingsCheck(settings, environment, critical, strict).run();
    }

    /** Whether a value of the environment refers to the key as {@code ${key}}. */
    public static boolean isReferenced(ConfigurableEnvironment environment, String key) {
        return isAmong(new SettingSources(environment).referenced(), key);
    }

    private static boolean isAmong(Set<String> references, String key) {
        return references.stream()
                .anyMatch(reference -> Setting.normalize(reference).equals(Setting.normalize(key)));
    }

    /** Only an environment variable is matched loosely: otherwise {@code a.b: ${A_B}} would count as its own use. */
    private static boolean isUsedByPlaceholder(SettingEntry entry, Set<String> references) {
        return entry.environment() ? isAmong(references, entry.key()) : references.contains(entry.key());
    }

    private List<SettingFinding> run() {
        SettingSources sources = new SettingSources(environment);
        List<SettingFinding> findings = new ArrayList<>();
        List<SettingEntry> unbound = new ArrayList<>();
        for (SettingEntry entry :
                sources.entries().stream().filter(this::isConcordatKey).toList()) {
            settings.stream()
                    .filter(setting -> isBound(entry, setting))
                    .findFirst()
                    .ifPresentOrElse(
                            setting -> checkBoundEntry(entry, setting).ifPresent(findings::add),
                            () -> unbound.add(entry));
        }
        Set<String> referenced = unbound.isEmpty() ? Set.of() : sources.referenced();
        unbound.stream()
                .filter(entry ->
                        !isEmptyGroup(entry) && !entry.isServiceLink() && !isUsedByPlaceholder(entry, referenced))
                .forEach(entry -> findings.add(unknown(entry)));
        return findings;
    }

    private boolean isConcordatKey(SettingEntry entry) {
        String key = entry.key();
        return PREFIXED.matcher(key).matches()
                || (key.regionMatches(true, 0, PREFIX, 0, 1)
                        && settings.stream().anyMatch(setting -> setting.distanceTo(key) <= MAX_TYPO_DISTANCE));
    }

    private static boolean isBound(SettingEntry entry, Setting setting) {
        if (!setting.isPrefixOf(entry.key())) {
            return false;
        }
        String rest = suffix(entry, setting);
        if (rest.isEmpty()) {
            return entry.binds().test(setting.name());
        }
        return (setting.isMap() && setting.isEntry(rest))
                || (setting.isList()
                        && INDEX.matcher(rest).matches()
                        && entry.binds().test(setting.name() + "[" + rest + "]"));
    }

    private static String suffix(SettingEntry entry, Setting setting) {
        return Setting.normalize(entry.key())
                .substring(Setting.normalize(setting.name()).length());
    }

    private Optional<SettingFinding> checkBoundEntry(SettingEntry entry, Setting setting) {
        SettingEntry first = effective.putIfAbsent(setting, entry);
        if (first == null) {
            return checkValue(setting, UserInput.trim(entry.value().get())).or(() -> checkSwitch(setting, entry));
        }
        boolean mixed = first.source().equals(entry.source())
                && suffix(first, setting).isEmpty() != suffix(entry, setting).isEmpty();
        return mixed
                ? Optional.of(new SettingFinding(
                        setting.name(),
                        "it is set both as one value and as a list, so the list is ignored",
                        "Remove one of the two",
                        Severity.fatalIf(strict)))
                : Optional.empty();
    }

    private Optional<SettingFinding> checkValue(Setting setting, String value) {
        if (QUOTED.matcher(value).matches()) {
            return Optional.of(new SettingFinding(
                    setting.name(),
                    "the quotes around its value are part of the value",
                    "Leave them out in properties files and environment files",
                    Severity.WARNING));
        }
        return setting.isDuration()
                ? UnitlessDuration.check(setting, UserInput.trim(environment.resolvePlaceholders(value)))
                : Optional.empty();
    }

    /** A condition reads each {@code enabled} property, and compares its text instead of converting it like the binder. */
    private Optional<SettingFinding> checkSwitch(Setting setting, SettingEntry entry) {
        if (!setting.name().endsWith(".enabled")) {
            return Optional.empty();
        }
        String value = environment.resolvePlaceholders(entry.value().get());
        return value.matches("(?i)true|false")
                ? Optional.empty()
                : Optional.of(new SettingFinding(
                        setting.name(),
                        "its value '" + value + "' is ignored, so the default applies",
                        "Write exactly true or false, without blanks",
                        Severity.WARNING));
    }

    /** A YAML block whose lines are all commented out. */
    private boolean isEmptyGroup(SettingEntry entry) {
        String group = Setting.normalize(entry.key());
        return entry.value().get().isEmpty()
                && settings.stream()
                        .map(setting ->
                                setting.name().substring(0, setting.name().lastIndexOf('.')))
                        .anyMatch(parent -> Setting.normalize(parent).equals(group));
    }

    private SettingFinding unknown(SettingEntry entry) {
        String key = entry.key();
        Setting nearest = nearest(key);
        boolean spellingVariant = nearest.distanceTo(key) == 0 && !effective.containsKey(nearest);
        boolean fatal = (strict && (!entry.isShared() || spellingVariant)) || resemblesCriticalProperty(entry);
        return new SettingFinding(
                key, "there is no such property", suggestion(entry, nearest), Severity.fatalIf(fatal));
    }

    /** Prefers a name within typo distance, then a name with the same words, then any other. */
    private Setting nearest(String key) {
        return settings.stream()
                .map(setting -> {
                    int distance = setting.distanceTo(key);
                    return Map.entry(
                            setting,
                            distance <= MAX_TYPO_DISTANCE || setting.resembles(key)
                                    ? distance
                                    : distance + UNRELATED_PENALTY);
                })
                .min(Map.Entry.comparingByValue())
                .orElseThrow()
                .getKey();
    }

    /** A vague match, or a key of another program, counts only while the property that it resembles is not set. */
    private boolean resemblesCriticalProperty(SettingEntry entry) {
        String key = entry.key();
        List<Setting> near = settings.stream()
                .filter(setting -> critical.test(setting.name()))
                .filter(setting -> setting.distanceTo(key) <= MAX_TYPO_DISTANCE
                        || (entry.isShared() ? setting.isPrefixOf(key) : setting.resembles(key)))
                .toList();
        boolean certain =
                !entry.isShared() && near.stream().anyMatch(setting -> setting.distanceTo(key) <= MAX_TYPO_DISTANCE);
        return certain || (!near.isEmpty() && near.stream().noneMatch(this::isSetInSomeForm));
    }

    /** A token is also set by its {@code -file} variant. */
    private boolean isSetInSomeForm(Setting setting) {
        return effective.keySet().stream().anyMatch(set -> set.name().startsWith(setting.name()));
    }

    private static long depth(String key) {
        return key.chars().filter(c -> c == '.' || c == '[' || c == '_').count();
    }

    private static String suggestion(SettingEntry entry, Setting nearest) {
        String hint = "Did you mean " + nearest.name();
        if (entry.environment()) {
            hint += " (" + nearest.environmentVariable() + ")";
        }
        if (!nearest.entryFields().isEmpty()) {
            return hint + ", whose entries have the fields " + String.join(", ", nearest.entryFields());
        }
        if (nearest.isPrefixOf(entry.key())
                && depth(entry.key()) > depth(nearest.name())
                && nearest.distanceTo(entry.key()) > 0) {
            return hint + (nearest.isList() ? ", which takes a list of plain values" : ", which takes one value");
        }
        return hint;
    }
}
