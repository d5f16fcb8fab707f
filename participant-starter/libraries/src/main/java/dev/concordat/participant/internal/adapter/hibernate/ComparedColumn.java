package dev.concordat.participant.internal.adapter.hibernate;

import java.sql.Blob;
import java.sql.Clob;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.generator.Generator;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.BasicValuedModelPart;
import org.hibernate.metamodel.mapping.EmbeddableMappingType;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.EntityAssociationMapping;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.metamodel.mapping.ForeignKeyDescriptor;
import org.hibernate.metamodel.mapping.SelectableMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.EntityType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * A column that an update can overwrite.
 *
 * @param attribute the index of the entity's attribute that has the column
 */
record ComparedColumn(int attribute, SelectableMapping mapping, Comparison comparison) {

    /** Compares a value of the loaded state with a column of a result. */
    interface Comparison {
        boolean differs(@Nullable Object loaded, ResultSet row, int index, SharedSessionContractImplementor session)
                throws SQLException;
    }

    /** Leaves out the columns that are not written, that are generated at each update, or that cannot be compared. */
    static List<ComparedColumn> allOf(EntityPersister persister) {
        List<ComparedColumn> columns = new ArrayList<>();
        for (int i = 0; i < persister.getNumberOfAttributeMappings(); i++) {
            AttributeMapping attribute = persister.getAttributeMapping(i);
            int position = attribute.getStateArrayPosition();
            if (persister.getPropertyUpdateability()[position]) {
                columns.addAll(of(position, attribute, persister.getPropertyTypes()[position]));
            }
        }
        columns.removeIf(column -> column.mapping.isFormula() || !column.mapping.isUpdateable());
        return columns;
    }

    boolean differs(Object[] loadedState, ResultSet row, int index, SharedSessionContractImplementor session)
            throws SQLException {
        Object loaded = loadedState[attribute];
        return !LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(loaded)
                && comparison.differs(loaded, row, index, session);
    }

    private static List<ComparedColumn> of(int position, AttributeMapping attribute, Type type) {
        Generator generator = attribute.getGenerator();
        if (generator != null && generator.generatesOnUpdate()) {
            return List.of();
        }
        if (attribute instanceof BasicValuedModelPart basic) {
            Class<?> javaType = type.getReturnedClass();
            return Blob.class.isAssignableFrom(javaType) || Clob.class.isAssignableFrom(javaType)
                    ? List.of()
                    : List.of(new ComparedColumn(position, basic, new AttributeComparison(basic.getJdbcMapping())));
        }
        if (attribute instanceof EmbeddableValuedModelPart embedded && type instanceof ComponentType component) {
            return ofEmbeddable(position, embedded.getEmbeddableTypeDescriptor(), component);
        }
        if (attribute instanceof EntityAssociationMapping association
                && type instanceof EntityType target
                && association.getSideNature() == ForeignKeyDescriptor.Nature.KEY
                && target.isReferenceToPrimaryKey()) {
            return ofForeignKey(position, association, target);
        }
        return List.of();
    }

    private static List<ComparedColumn> ofEmbeddable(int position, EmbeddableMappingType mapping, ComponentType type) {
        if (mapping.getAggregateMapping() != null || mapping.isPolymorphic()) {
            return List.of();
        }
        List<ComparedColumn> columns = new ArrayList<>();
        for (int i = 0; i < mapping.getNumberOfAttributeMappings(); i++) {
            for (ComparedColumn column : of(position, mapping.getAttributeMapping(i), type.getSubtypes()[i])) {
                columns.add(new ComparedColumn(position, column.mapping, inEmbeddable(type, i, column.comparison)));
            }
        }
        return List.copyOf(columns);
    }

    private static Comparison inEmbeddable(ComponentType type, int property, Comparison comparison) {
        return (embeddable, row, index, session) -> {
            Object loaded = embeddable == null ? null : type.getPropertyValue(embeddable, property);
            if (embeddable == null || !(comparison instanceof AttributeComparison values)) {
                return comparison.differs(loaded, row, index, session);
            }
            // A constructor or a setter may have normalized the loaded value.
            return values.differs(loaded, row, index, session, stored -> {
                @Nullable Object[] properties = type.getPropertyValues(embeddable);
                properties[property] = stored;
                Object copy = type.deepCopy(embeddable, session.getFactory());
                return type.getPropertyValue(type.replacePropertyValues(copy, properties, session), property);
            });
        };
    }

    private static List<ComparedColumn> ofForeignKey(
            int position, EntityAssociationMapping association, EntityType type) {
        EntityMappingType target = association.getAssociatedEntityMappingType();
        // Such an association is null although its column is not.
        boolean mayBeHidden =
                type.isNullable() || target.hasWhereRestrictions() || target.getSoftDeleteMapping() != null;
        List<ComparedColumn> columns = new ArrayList<>();
        association.forEachSelectable((part, column) ->
                columns.add(new ComparedColumn(position, column, (loaded, row, index, session) -> {
                    Object stored = JdbcValues.read(column.getJdbcMapping(), row, index, session);
                    return loaded == null
                            ? stored != null && !mayBeHidden && association.getJdbcTypeCount() == 1
                            : !JdbcValues.mayMatch(
                                    JdbcValues.of(association, loaded, session).get(part), stored);
                })));
        return columns;
    }
}
