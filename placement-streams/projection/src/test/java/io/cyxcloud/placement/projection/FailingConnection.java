package io.cyxcloud.placement.projection;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Set;

/**
 * Wraps a real connection and aborts it at the n-th write or commit, either just before or just
 * after the database executes it.
 */
final class FailingConnection {
    private static final Set<String> STEPS = Set.of("executeUpdate", "executeBatch", "commit");

    private final Connection real;
    private final boolean after;
    private int stepsRemaining;

    private FailingConnection(Connection real, int step, boolean after) {
        this.real = real;
        this.stepsRemaining = step;
        this.after = after;
    }

    /** Returns a connection that is aborted at the zero-based {@code step}. */
    static Connection at(int step, boolean after, Connection real) {
        return new FailingConnection(real, step, after).proxy(Connection.class, real);
    }

    private <T> T proxy(Class<T> type, T target) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> call(target, method, arguments)));
    }

    private Object call(Object target, Method method, Object[] arguments) throws Throwable {
        boolean failsNow = STEPS.contains(method.getName()) && stepsRemaining-- == 0;
        if (failsNow && !after) {
            throw abortConnection();
        }
        Object result;
        try {
            result = method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
        if (failsNow) {
            throw abortConnection();
        }
        return result instanceof PreparedStatement statement
                ? proxy(PreparedStatement.class, statement)
                : result;
    }

    private SQLException abortConnection() throws SQLException {
        real.abort(Runnable::run);
        return new SQLException("the connection was cut", "08006");
    }
}
