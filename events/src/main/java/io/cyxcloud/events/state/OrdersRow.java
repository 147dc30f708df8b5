package io.cyxcloud.events.state;

import java.util.ArrayList;
import java.util.List;

/**
 * The outcomes of the most recent admin commands. A retry receives the stored outcome.
 * @param answers the outcomes, oldest first; at most 100
 */
public record OrdersRow(List<OrderAnswer> answers) {
    public static final OrdersRow NONE = new OrdersRow(List.of());

    /**
 * Admin commands are issued by hand, so few are needed. Each outcome takes about 60 bytes.
 */
    public static final int ANSWERS_MAX = 100;

    public OrdersRow {
        answers = List.copyOf(answers);
    }

    /**
 * Returns a copy with the outcome appended, evicting the oldest if the row is full.
 */
    public OrdersRow with(OrderAnswer answer) {
        List<OrderAnswer> now = new ArrayList<>(answers);
        now.add(answer);
        return new OrdersRow(now.subList(Math.max(0, now.size() - ANSWERS_MAX), now.size()));
    }
}
