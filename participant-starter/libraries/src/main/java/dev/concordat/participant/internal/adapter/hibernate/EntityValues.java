package dev.concordat.participant.internal.adapter.hibernate;

import java.util.Objects;
import java.util.stream.IntStream;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;

/** The property values of an entity before independent work, which show whether that work has changed it. */
public final class EntityValues {

    private final Object entity;
    private final EntityPersister persister;
    private final Object[] values;

    EntityValues(Object entity, EntityPersister persister) {
        this.entity = entity;
        this.persister = persister;
        this.values = persister.getValues(entity);
    }

    public Object entity() {
        return entity;
    }

    /** Whether a property has been assigned. Changes inside a collection or an embeddable are not detected. */
    @SuppressWarnings("ReferenceEquality") // equals would load lazy associations.
    public boolean hasChanged() {
        Object[] current = persister.getValues(entity);
        Type[] types = persister.getPropertyTypes();
        return IntStream.range(0, types.length)
                .anyMatch(i -> types[i].isAssociationType()
                        ? values[i] != current[i]
                        : !Objects.deepEquals(values[i], current[i]));
    }
}
