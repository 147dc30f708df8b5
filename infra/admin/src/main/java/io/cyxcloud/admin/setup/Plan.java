package io.cyxcloud.admin.setup;

import io.cyxcloud.admin.api.AdminClient;
import io.cyxcloud.admin.api.Endpoint;
import io.cyxcloud.admin.api.None;
import io.cyxcloud.events.thread.BlockingTask;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The changes that a setup needs now, in order. Building it only reads. Not thread-safe. */
final class Plan {
    /** A change. Its text contains no secret. */
    record Step(String text, BlockingTask action) {}

    final AdminClient admin;
    final List<Step> steps = new ArrayList<>();

    /** The reasons why no step may run. */
    final List<String> problems = new ArrayList<>();

    private final Map<Endpoint<None, ?>, Object> listings = new HashMap<>();

    Plan(AdminClient admin) {
        this.admin = admin;
    }

    /** Reads a listing once, and only on demand, so that unused sections need no permission. */
    <R> R list(Endpoint<None, R> endpoint) throws IOException, InterruptedException {
        if (!listings.containsKey(endpoint)) {
            listings.put(endpoint, admin.call(endpoint, None.VALUE));
        }
        return endpoint.response().cast(listings.get(endpoint));
    }

    void add(String text, BlockingTask action) {
        steps.add(new Step(text, action));
    }

    <Q extends Record> void add(String text, Endpoint<Q, ?> endpoint, Q request) {
        add(text, () -> admin.call(endpoint, request));
    }

    void require(boolean condition, String location, String problem) {
        if (!condition) {
            problems.add(location + ": " + problem);
        }
    }
}
