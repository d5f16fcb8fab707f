package dev.concordat.participant.internal.transaction.resource;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.transaction.branch.ResourceTag;
import dev.concordat.participant.spi.OutcomeListener;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the application's resources, and the listeners to their outcomes. A branch's id names its resource, so the lookup needs no
 * memory, and works at any instance and after a restart. Thread-safe.
 */
public final class ResourceRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(ResourceRegistry.class);

    private final DefaultResource defaultResource;
    private final Supplier<Collection<ParticipantResource>> beans;
    private final Supplier<List<OutcomeListener>> listeners;
    private final StoredKeys keys;
    private final Map<String, ParticipantResource> declared = new ConcurrentHashMap<>();
    private final Map<String, ParticipantResource> byName = new ConcurrentHashMap<>();
    private final Map<String, ParticipantResource> stateless = new ConcurrentHashMap<>();
    private final Map<String, BoundedScan> scans = new ConcurrentHashMap<>();
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();
    private volatile Function<String, Optional<ParticipantResource>> fallback = name -> Optional.empty();

    /**
     * Creates a registry without named resources.
     *
     * @param defaultResource null if the application has no DataSource
     * @param beans returns the resource beans, which may not exist yet because they depend on this registry
     */
    public ResourceRegistry(
            @Nullable DefaultResource defaultResource,
            Supplier<Collection<ParticipantResource>> beans,
            Supplier<List<OutcomeListener>> listeners,
            StoredKeys keys) {
        this.keys = keys;
        this.defaultResource = defaultResource == null ? new AbsentDatabase() : defaultResource;
        this.beans = beans;
        this.listeners = listeners;
    }

    /** Creates a registry without listeners in which every branch id refers to one resource. */
    public static ResourceRegistry forSingleResource(DefaultResource resource) {
        StoredKeys unused = new StoredKeys(() -> {
            throw new IllegalStateException("A default resource stores no keys");
        });
        ResourceRegistry registry = new ResourceRegistry(resource, List::of, List::of, unused);
        registry.setFallback(name -> Optional.of(resource));
        return registry;
    }

    /** Adds the resource beans. */
    public void discover() {
        beans.get().forEach(this::add);
    }

    /** Adds a resource, unless it has been added before. */
    public void add(ParticipantResource resource) {
        String name = resource.name();
        if (!ResourceTag.isValidName(name)) {
            throw new InvalidSettingException(
                    "The ParticipantResource " + resource.getClass().getName() + " is named '" + name + "'.",
                    "Return 3 to 8 lowercase ASCII letters and digits from name(), beginning with a letter.");
        }
        ParticipantResource other = declared.putIfAbsent(name, resource);
        if (other != null && !other.equals(resource)) {
            throw new InvalidSettingException(
                    "Two resources are named '" + name + "': "
                            + other.getClass().getName() + " and "
                            + resource.getClass().getName() + ".",
                    "Give each ParticipantResource its own name, because the name routes the outcomes of its branches.");
        }
        byName.putIfAbsent(name, StoredKeys.appliesTo(resource) ? new KeyedResource(resource, keys) : resource);
    }

    /** Adds a resource that only receives orders. It stores nothing, so it needs no recovery. */
    public void addStateless(ParticipantResource resource) {
        stateless.put(resource.name(), resource);
    }

    /** Sets the lookup for names that no resource has, such as the former name of one. */
    public void setFallback(Function<String, Optional<ParticipantResource>> lookup) {
        fallback = lookup;
    }

    /** Whether there is a resource of this name. A branch may begin before all beans have been created. */
    public boolean contains(String name) {
        if (!byName.containsKey(name)) {
            discover();
        }
        return byName.containsKey(name);
    }

    /** Whether there is any resource other than the default one. */
    public boolean hasNamed() {
        return !byName.isEmpty();
    }

    /** Returns the resource that the branch's id refers to; empty if this instance does not have it. */
    public Optional<ParticipantResource> of(BranchKey branch) {
        Optional<String> name = ResourceTag.nameIn(branch.branch());
        return name.isEmpty()
                ? Optional.of(defaultResource)
                : name.map(byName::get).or(() -> name.map(stateless::get)).or(() -> name.flatMap(fallback));
    }

    /** Returns the resource of all branches whose id names no other. */
    public DefaultResource defaultResource() {
        return defaultResource;
    }

    /** See {@link LanedResource#lane}. */
    String lane(BranchKey branch) {
        return of(branch)
                .map(resource ->
                        resource instanceof LanedResource laned ? laned.lane(branch) : "resource " + resource.name())
                .orElse("");
    }

    /** Lists the branches of all reachable resources, and fails only if none is reachable. */
    public List<PreparedBranch> inDoubt() {
        List<ParticipantResource> all = Stream.concat(Stream.of(defaultResource), byName.values().stream())
                .toList();
        List<PreparedBranch> found = new ArrayList<>();
        int failures = 0;
        for (ParticipantResource resource : all) {
            try {
                found.addAll(
                        resource instanceof DefaultResource
                                ? resource.inDoubt()
                                : scans.computeIfAbsent(resource.name(), name -> new BoundedScan(resource))
                                        .inDoubt());
                unreachable.remove(resource.name());
            } catch (RuntimeException e) {
                if (++failures == all.size()) {
                    throw e;
                }
                if (unreachable.add(resource.name())) {
                    LOG.warn("Could not list the branches in doubt of a resource, resource={}", resource.name(), e);
                }
            }
        }
        // Several resources may list one table.
        Set<BranchKey> listed = new HashSet<>();
        return found.stream()
                .filter(branch -> listed.add(branch.branch()))
                .sorted(Comparator.comparing(PreparedBranch::age).reversed())
                .toList();
    }

    /** Sends a durable outcome to the listeners, and logs their failures. */
    public void notifyListeners(BranchKey branch, boolean committed) {
        BranchKey key = of(branch).orElse(null) instanceof KeyedResource keyed ? keyed.stored(branch) : branch;
        for (OutcomeListener listener : listeners.get()) {
            try {
                listener.onOutcome(key, committed);
            } catch (RuntimeException e) {
                LOG.warn(
                        "An outcome listener failed, transaction={}, branch={}",
                        branch.transaction(),
                        branch.branch(),
                        e);
            }
        }
    }
}
