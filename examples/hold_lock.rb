#!/usr/bin/env ruby
# frozen_string_literal: true

# Holds a lock over HTTP, with Ruby's standard library, while a thread works. Replace `work`
# with your own. docs/how-to/hold-a-lock-over-http.md explains the rules.
#
#   ruby hold_lock.rb NAME STEPS
#
# LOCKSTEP_ENDPOINTS        the URLs of the nodes, separated by commas
# LOCKSTEP_CERTS            a folder with ca.crt, and perhaps the user's tls.crt and tls.key
# LOCKSTEP_AUTH_TOKEN       the user's token
# LOCKSTEP_AUTH_TOKEN_FILE  a file with only that token, if the variable above is not set
# TTL                       the seconds after which others can replace a failed holder (default: 15)
# WAIT                      the seconds to wait for the lock, at most 60 (default: 30)
#
# Exit status: 0 done, 69 no node has answered, 75 busy, 76 lost or in doubt, 1 another refusal.

require 'erb'
require 'json'
require 'net/http'
require 'openssl'
require 'securerandom'
require 'socket'
require 'timeout'

# Ends the program with an exit status.
class Failure < StandardError
  attr_reader :status

  def initialize(status, message)
    super(message)
    @status = status
  end
end

# A clock that counts suspensions. Outside Linux, that is the wall clock.
module Clock
  ID = defined?(Process::CLOCK_BOOTTIME) ? Process::CLOCK_BOOTTIME : Process::CLOCK_REALTIME

  def self.now
    Process.clock_gettime(ID)
  end
end

# The user's token and certificates. Each request reads the files again, so they can be renewed.
class Credentials
  LOOPBACK = %r{\A(localhost|127(\.(25[0-5]|2[0-4]\d|1?\d?\d)){3}|\[[0:]*:0*1\])(:\d+)?/?\z}i.freeze

  def initialize
    @folder = variable('LOCKSTEP_CERTS')
    @token = variable('LOCKSTEP_AUTH_TOKEN')
    @file = variable('LOCKSTEP_AUTH_TOKEN_FILE') unless @token
    abort 'hold-lock: LOCKSTEP_AUTH_TOKEN_FILE has no token: give a readable file with only it' if @file && !read_token
    return if @folder.nil? || File.readable?("#{@folder}/ca.crt")

    abort "hold-lock: LOCKSTEP_CERTS has no ca.crt: give the folder that 'lockstep certs user' wrote"
  end

  # A token leaves the machine without TLS only after http://.
  def url(endpoint)
    return URI(endpoint) if endpoint.include?('://')

    secure = @folder || (@token && !LOOPBACK.match?(endpoint))
    URI("#{secure ? 'https' : 'http'}://#{endpoint}")
  end

  def authorize(request)
    read_token if @file && File.file?(@file) # a pipe can be read only once
    request.dup.tap { |copy| copy['Authorization'] = "Bearer #{@token}" if @token }
  end

  # Returns options for Net::HTTP.start.
  def tls
    return {} unless @folder

    authority = { ca_file: "#{@folder}/ca.crt" }
    return authority unless File.exist?("#{@folder}/tls.crt")

    cert, *chain = OpenSSL::X509::Certificate.load_file("#{@folder}/tls.crt")
    authority.merge(cert: cert, extra_chain_cert: chain, key: OpenSSL::PKey.read(File.read("#{@folder}/tls.key")))
  end

  private

  def variable(name)
    value = ENV.fetch(name, '').strip
    value unless value.empty?
  end

  # Keeps the last token while the file is being replaced.
  def read_token
    @token = File.binread(@file)[/[!-~]+/] || @token
  rescue SystemCallError
    @token
  end
end

# Sends a request to one node after the other. Threads can share it.
class Cluster
  Response = Struct.new(:status, :body, :sent, :cause)
  # OpenSSL raises ArgumentError while only one of tls.crt and tls.key is renewed.
  NO_RESPONSE = [Timeout::Error, SystemCallError, IOError, SocketError, OpenSSL::OpenSSLError, ArgumentError].freeze
  REMEDIES = {
    /wrong version number|packet length too long|record layer failure/ =>
      'If the port has no TLS, write the endpoint with http://, which encrypts nothing',
    /certificate verify failed|does not match the server certificate/ =>
      "Give the cluster's ca.crt in LOCKSTEP_CERTS, and a host name of the node's certificate"
  }.freeze

  def initialize(endpoints, credentials)
    @credentials = credentials
    @nodes = endpoints.scan(/[^\s,]+/).map { |endpoint| credentials.url(endpoint) }
  end

  # Returns nil if no node has answered by the deadline.
  def call(request, timeout:, deadline:)
    loop do
      @nodes.each do |node|
        response = attempt(node, @credentials.authorize(request), timeout)
        return response unless [0, 429, *500..599].include?(response.status)

        skip(node, response)
        return nil if Clock.now >= deadline
      end
      sleep 1
    end
  end

  private

  def attempt(node, request, timeout)
    sent = Clock.now
    options = { use_ssl: node.scheme == 'https', open_timeout: 2, read_timeout: nil, max_retries: 0 }
    response = Timeout.timeout(timeout) do
      Net::HTTP.start(node.hostname, node.port, **options, **@credentials.tls) { |http| http.request(request) }
    end
    Response.new(response.code.to_i, response.body, sent, "status #{response.code}")
  rescue *NO_RESPONSE => e
    Response.new(0, nil, sent, cause_of(e))
  end

  def cause_of(error)
    [error.message, *REMEDIES.select { |pattern, _| pattern.match?(error.message) }.values].join('. ')
  end

  def skip(node, response)
    warn "hold-lock: #{node} has failed: #{response.cause}"
    @nodes = (@nodes - [node]) + [node]
  end
end

# One grant of a lock.
class Lock
  attr_reader :token

  def initialize(cluster, name, ttl)
    @cluster = cluster
    @name = ERB::Util.url_encode(name) # CGI.escape writes a blank as +, which names another lock
    @ttl = ttl
    @timeout = ttl / 6.0 # three attempts fit between a due renewal and the doubt
  end

  # Runs the block in a thread, and kills that thread if the lock is lost or in doubt.
  # Call `release` afterwards.
  def hold(wait, &work)
    acquire(wait)
    renew if Clock.now >= @renew_at # a retry can return a grant with little time left
    supervise(Thread.new(&work), Thread.new { loop { renew } })
  end

  def release
    return unless @token

    deadline = Clock.now + (@ttl / 2.0)
    @cluster.call(post('release', { token: @token }), timeout: @timeout, deadline: deadline) or
      warn 'hold-lock: the release has failed, so the lock will expire'
  end

  # The cluster applies this write only while the lock is held.
  def put(key, value)
    headers = { 'If-Lock' => "#{@name};token=#{@token}", 'Idempotency-Key' => SecureRandom.hex }
    while_held(request(Net::HTTP::Put, "/v1/kv/#{ERB::Util.url_encode(key)}", value, headers))
  end

  private

  def acquire(wait)
    response = ask(wait)
    response = ask(wait) while response.status == 410 # an unanswered attempt's grant has ended
    raise Failure.new(75, 'another client holds the lock') if response.status == 423
    raise Failure.new(1, response.body) unless response.status == 200

    @token = JSON.parse(response.body).fetch('token')
    note_times(response)
  end

  def ask(wait)
    fields = { ttl: "#{@ttl}s", wait: "#{wait}s", owner: "#{Process.pid}@#{Socket.gethostname}" }
    acquire = post('acquire', fields, 'Idempotency-Key' => SecureRandom.hex)
    @cluster.call(acquire, timeout: wait + 7, deadline: Clock.now + wait + 30) or
      raise Failure.new(69, 'no node has answered')
  end

  def note_times(response)
    grant = JSON.parse(response.body)
    start = response.sent + (grant.fetch('waited_ms', 0) / 1000.0)
    @doubt_at = start + (grant.fetch('expires_in_ms') / 1000.0) - (@ttl / 4.0)
    @renew_at = [start + (grant.fetch('renew_after_ms') / 1000.0), @doubt_at].min
  end

  def renew
    sleep 0.1 while Clock.now < @renew_at
    note_times(while_held(post('renew', { token: @token })))
  end

  # A request can hang beyond the doubt, so this thread only reads the clock.
  # `join` raises the exception of the other thread.
  def supervise(worker, renewer)
    until worker.join(0.1)
      renewer.join(0)
      raise Failure.new(76, 'the lock is in doubt') if Clock.now >= @doubt_at
    end
  ensure
    [worker, renewer].each(&:kill)
    sleep 0.01 while worker.alive? # its own `ensure` blocks run before the release
  end

  def while_held(request)
    response = @cluster.call(request, timeout: @timeout, deadline: @doubt_at)
    case response&.status
    when 200, 201 then response
    when nil then raise Failure.new(76, 'the lock is in doubt')
    when 409, 410, 412 then raise Failure.new(76, "the lock is lost: #{response.body}")
    else raise Failure.new(1, response.body)
    end
  end

  def post(verb, fields, headers = {})
    request(Net::HTTP::Post, "/v1/locks/#{@name}:#{verb}", JSON.generate(fields), headers)
  end

  def request(type, path, body, headers)
    type.new(path, headers.merge('Content-Type' => 'text/plain')).tap { |request| request.body = body }
  end
end

def work(lock, name, steps)
  1.upto(steps) do |step|
    puts "step #{step} with token #{lock.token}"
    lock.put("#{name}/progress", step.to_s)
    sleep 1
  end
end

abort 'usage: hold_lock.rb NAME STEPS' unless ARGV.size == 2
name = ARGV[0]
steps = Integer(ARGV[1])
local = '127.0.0.1:8400,127.0.0.1:8401,127.0.0.1:8402'
cluster = Cluster.new(ENV.fetch('LOCKSTEP_ENDPOINTS', local), Credentials.new)
lock = Lock.new(cluster, name, Integer(ENV.fetch('TTL', 15)))
$stdout.sync = true
Thread.report_on_exception = false

begin
  lock.hold(Integer(ENV.fetch('WAIT', 30))) { work(lock, name, steps) }
rescue Failure => e
  warn "hold-lock: #{e.message}"
  exit e.status
ensure
  lock.release
end
