package dev.concordat.participant.internal.adapter.hibernate;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.engine.jdbc.spi.JdbcCoordinator;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.type.descriptor.ValueBinder;

/** Runs queries by id like Hibernate's own: with its statement inspector, its SQL log, its timeout and its exceptions. */
record RowQuery(ModelPart id, SharedSessionContractImplementor session) {

    interface Reader<T> {
        T read(ResultSet result) throws SQLException;
    }

    <T> T run(String sql, List<LoadedRow> rows, Reader<T> reader) {
        JdbcCoordinator jdbc = session.getJdbcCoordinator();
        PreparedStatement statement = jdbc.getStatementPreparer().prepareStatement(sql);
        try {
            int index = 0;
            for (LoadedRow row : rows) {
                int part = 0;
                for (Object value : JdbcValues.of(id, row.id(), session)) {
                    binder(id.getJdbcMapping(part++)).bind(statement, value, ++index, session);
                }
            }
            return reader.read(jdbc.getResultSetReturn().extract(statement, sql));
        } catch (SQLException e) {
            throw session.getJdbcServices()
                    .getSqlExceptionHelper()
                    .convert(e, "Could not compare rows with their entities to detect a lost update", sql);
        } finally {
            jdbc.getLogicalConnection().getResourceRegistry().release(statement);
            jdbc.afterStatementExecution();
        }
    }

    @SuppressWarnings("unchecked") // Hibernate returns a raw type.
    private static ValueBinder<Object> binder(JdbcMapping type) {
        return type.getJdbcValueBinder();
    }

    List<Object> keyOf(LoadedRow row) {
        return JdbcValues.of(id, row.id(), session).stream()
                .map(JdbcValues::comparable)
                .toList();
    }

    /** Reads the key from the first columns. */
    List<Object> keyOf(ResultSet result) throws SQLException {
        List<Object> key = new ArrayList<>();
        for (int i = 0; i < id.getJdbcTypeCount(); i++) {
            key.add(JdbcValues.comparable(JdbcValues.read(id.getJdbcMapping(i), result, i + 1, session)));
        }
        return key;
    }

    /** Returns the index of a column that follows the key. */
    int indexOf(int column) {
        return id.getJdbcTypeCount() + column + 1;
    }
}
