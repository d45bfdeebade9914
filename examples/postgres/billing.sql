CREATE TABLE job_fence (job text PRIMARY KEY, token bigint NOT NULL);
INSERT INTO job_fence VALUES ('billing', 0);
CREATE TABLE billed (day date PRIMARY KEY);
CREATE TABLE customers (id bigint PRIMARY KEY);
CREATE TABLE invoices (customer bigint REFERENCES customers, day date NOT NULL);
