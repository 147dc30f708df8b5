package io.cyxcloud.kafka.broker;

import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistryListener;
import com.yammer.metrics.core.Stoppable;

/**
 * Stops the timers of a registry's meters. Each of a broker's several hundred meters wakes a thread
 * every five seconds to update its moving averages, which only JMX shows. Counts stay correct.
 * Thread-safe.
 */
enum MeterTicks implements MetricsRegistryListener {
    STOPPED;

    @Override
    public void onMetricAdded(MetricName name, Metric metric) {
        if (metric instanceof Stoppable meter) {
            meter.stop();
        }
    }

    @Override
    public void onMetricRemoved(MetricName name) {}
}
