package io.cyxcloud.server.config;

import java.util.List;

/** Settings of a machine that {@code cyxcloud server} runs. */
public record ServerConfig(
        @Doc(
                        "IP address to listen on and to give to other machines; empty: listen on all"
                                + " addresses, and detect the one to give")
                @Default("")
                String address,
        @Doc(
                        "first of the machine's 63 internal ports; 0: choose a free block from 17000"
                                + " on the first start, and keep it")
                @Default("0")
                @Range(min = 0, max = 65_400)
                int firstPort,
        @Doc("comma-separated buckets to create at startup unless they exist") @Default("")
                List<String> buckets,
        @Doc(
                        "comma-separated HOST or HOST:PORT at which to look for machines that are"
                                + " not at their last known address")
                @Default("")
                List<String> peers) {}
